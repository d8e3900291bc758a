// What a step of a tour shows. A brief step has one text, its pictures and the controls that it mentions.
// In index.html, data-picture names a picture, and data-names is a pattern for the words that mention a control.

import { $ } from './dom.js';
import { player, showMore } from './player.js';

const { classList } = document.body;

let step = null; // null outside a tour

// mentions matches whole words, so that "Crash-stop" does not mention the button Crash.
const mentions = (text, names) => new RegExp(`(^|\\W)(${names})(?![\\w-])`).test(text);

export const stepMentions = (names) => Boolean(step) && mentions(`${step.Caption} ${step.Try}`, names);

// presentStep lays the page out for a step, or for a run without a tour if the step is null.
export function presentStep(next) {
  if (next && next !== step && classList.contains('more')) showMore(false); // the details would displace the step's pictures
  step = next;
  classList.toggle('touring', Boolean(step));
  classList.remove('changed', 'moved');
  for (const control of document.querySelectorAll('[data-names]')) {
    control.classList.toggle('omitted', !stepMentions(control.dataset.names));
  }
  arrangePictures();
}

// arrangePictures omits the pictures that a brief step does not list, unless the run has none of those that it lists.
function arrangePictures() {
  const brief = Boolean(step) && $('tour-all').ariaPressed !== 'true';
  classList.toggle('brief', brief);
  $('stage-0').contentDocument.body?.classList.toggle('brief', brief);

  const pictures = [...document.querySelectorAll('[data-picture]')];
  const inView = (picture) => $('system').contains(picture) === classList.contains('system');
  const exists = (picture) => !picture.hidden && picture.hasChildNodes();
  const isListed = (picture) => step.Show?.includes(picture.dataset.picture);
  const selects = brief && pictures.filter(inView).filter(exists).some(isListed);
  for (const picture of pictures) picture.classList.toggle('omitted', selects && inView(picture) && !isListed(picture));
  $('state').classList.toggle('beside', Boolean($('state').querySelector('[data-picture]:not(.omitted, [hidden])')));
}

// redrawPictures arranges the pictures of the current run. The plots and the log table then measure their room again.
export function redrawPictures() {
  arrangePictures();
  if (step && player.stages.length) player.moved.forEach((tell) => tell());
}

$('tour-all').onclick = () => {
  $('tour-all').ariaPressed = $('tour-all').ariaPressed !== 'true';
  redrawPictures();
};
