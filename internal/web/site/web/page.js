// The page: the choice of a scenario, its text, links, and the start.

import { forgetChoice, showNodes } from './acts.js';
import { showConditions } from './conditions.js';
import { showDivergence } from './divergence.js';
import { $, complainAt, download, element, notify, option, verbatim } from './dom.js';
import { hasTypedText, offerText } from './editor.js';
import { Engine, contents } from './engine.js';
import { showBugs } from './hunt.js';
import { base64, fragmentOf, isSeed, readFragment } from './link.js';
import { forgetOverview, showOverview } from './overview.js';
import { player, restingTime, showRuns } from './player.js';
import { showQuorums } from './quorums.js';
import { headline, showResults, showSections } from './results.js';
import { change, session, settled } from './session.js';
import { showSettings } from './settings.js';
import { leaveStartPage, onStartPage, showStartPage, wantsStartPage } from './start.js';
import { starterOf, watchedOf } from './starters.js';
import { showSystem } from './system.js';
import { enterTour, leaveTour, showTourChange, showTourMove, tourQuestion, withTour } from './tour.js';
import { showOfferedSettings } from './toursettings.js';
import { redrawPictures } from './tourview.js';
import { showUsableControls } from './usable.js';

const MOST = 4 << 20; // bytes of the files that are opened

let refused; // the state of the last file that could not be run; the table that it lacks may be opened next
let shownState; // the state that showScenario has shown last
let opened; // the fragment that the page has opened or written

const fileName = ({ Name } = session.state) => (Name.replace(/[^\w.-]/g, '-').replace(/^[.-]+/, '') || 'scenario') + '.yaml';

// optionOf returns a scenario's value in the menu: its index, the name of a starter, or '' for the user's own.
function optionOf({ Name, Source }) {
  const starter = starterOf(Name);
  const listed = contents.Scenarios.findIndex((s) => s.Name === Name);
  if (starter && (listed < 0 || starter.Source === Source || starter.Watched === Source)) return Name; // a classic shares its name with its starter
  return listed < 0 ? '' : listed;
}

// titleOf returns the title of a scenario without a description. A starter has that of its protocol.
const titleOf = (name, protocol) => name === protocol && starterOf(name)?.About ? `${name}: ${starterOf(name).About}` : name;

async function showScenario(how) {
  if (how.stays && !session.runs[0].Scene) showSections();
  if (how.stays || onStartPage()) return;
  const { state, runs: [run] } = session;
  document.title = `${state.Name}, seed ${state.Seed} · lightcone`;
  $('scenario').value = tourQuestion() ? '-' : optionOf(state);
  $('seed').value = state.Seed;
  $('about').textContent = tourQuestion() || run.Reading.About || titleOf(state.Name, run.Reading.Protocol);
  $('headline').textContent = headline();
  $('headline').className = session.runs.some((r) => r.Fails) ? 'bad' : '';
  $('sentence').textContent = [how.says, (how.Retimed || how.Acted && !how.Request && !how.fromStart) && run.Scene && run.Moment.Says].filter(Boolean).join(' ');
  $('headline').toggleAttribute('data-whole-run', Boolean(run.Scene?.Requests?.length));
  offerText(state.Source, session.usedText);
  $('command').textContent = contents.Program + (run.Repro ? ' replay repro.json' : ` run ${fileName()} --seed ${state.Seed}`);
  if (run.Repro) $('sentence').append(' This run has a hunt’s changes, which its YAML does not show.');
  const { Name, Files } = { Name: 'mine', ...shownState, ...session.draft }; // typed text keeps its name and its data files
  session.draft = hasTypedText() ? { Name, Files } : null;
  shownState = state;
  refused = null;
  showResults();
  showBugs();
  await Promise.all([showSettings(), writeLink()]);
  document.body.dataset.digest = run.Digest;
}

async function writeLink() {
  const before = location.hash, link = await fragmentOf(session.state, session.runs[0].Digest, restingTime());
  if (location.hash === before && opened === before) history.replaceState(null, '', withTour(link)); // unless the reader has moved on
  if (opened === before) opened = location.hash;
}

// keepInHistory lets Back return to what is shown. The link of the next run replaces the new entry.
function keepInHistory() { history.pushState(null, '', location.href); }

function choose({ Name, Source, Files }) { return change({ Name, Source, Files, Seed: '1', other: null, Changes: null }); }

// hideRun hides the last run until the next one comes, so that it is not read as the run of a new caption or title.
function hideRun() {
  if (!session.state) return;
  document.body.dataset.stale = '';
  Object.assign($('headline'), { textContent: 'Running…', className: '' });
  $('about').textContent = 'A distributed system in your browser';
  $('narration').textContent = '';
  $('sentence').textContent = '';
}

function revealRun(how) { if (!how.stays) delete document.body.dataset.stale; }

async function openLink() {
  const fragment = opened = location.hash;
  if (wantsStartPage(fragment)) {
    leaveTour();
    return showStartPage();
  }
  leaveStartPage();
  hideRun();
  let link;
  try { link = enterTour(fragment) ?? await readFragment(fragment); } catch { link = null; }
  if (!link) {
    await choose(contents.Scenarios[0]);
    return notify('This link is cut short, or names a scenario or a tour that this page does not have. Ask for the link again, or paste the scenario below. The default scenario is shown instead.');
  }
  // A visitor who comes without a link has seen nothing yet, and should see the fault before its effect.
  await reopen('link', { ...link, playsWindow: fragment === '' });
}

// reopen shows the run of a link or a file, and says so if another was made from it before.
async function reopen(what, link) {
  const origin = link.version && link.version !== contents.Version ? `This ${what} is from lightcone ${link.version}, and this page is ${contents.Version}. ` : '';
  if (!await change(link.state, { Set: link.Set, SavedBy: link.version, At: link.At, times: link.times, playsFrom: link.playsFrom, playsWindow: link.playsWindow, origin, isFile: what === 'file' })) return;
  if (link.digest && link.digest !== session.runs[0].Digest) {
    notify(`${origin}The scenario and seed are those of the ${what}, but they run differently here. To see the original run, give the YAML to the program that made the ${what}.`,
      { 'Download the YAML': downloadRun, 'Look for a seed that fails'() { $('hunt-box').open = true; $('hunt-go').focus(); } });
  } else if (origin) notify(origin + (link.digest ? 'The run is the same.' : 'The run may differ.'));
}

$('scenario').append(element('option', { value: '-', hidden: '', disabled: '' }, 'Open a scenario'), ...[...new Set(contents.Scenarios.map((s) => s.Group))].map((label) =>
  element('optgroup', { label }, ...contents.Scenarios.flatMap((s, i) => s.Group === label ? option(i, s.Name) : []))));

const firstGroup = $('scenario').querySelector('optgroup');
firstGroup.after(element('optgroup', { label: 'A protocol by its name' }, ...contents.Starters.map((s) => option(s.Name))));
$('scenario').append(element('option', { value: '' }, 'Your own (paste)'));

// In a closed menu, these keys choose each option on the way to the wanted one. The focus must stay for the next key.
let isBrowsing = false;
$('scenario').onkeydown = ({ key }) => { isBrowsing = /^(Arrow|Page|Home$|End$|\S$)/.test(key); };
$('scenario').onpointerdown = () => { isBrowsing = false; };

$('scenario').onchange = ({ target }) => {
  const first = onStartPage() && !session.state;
  if (target.value || onStartPage()) keepInHistory(); // otherwise Run does
  leaveStartPage();
  leaveTour();
  if (first && !target.value) $('headline').textContent = 'Paste a scenario below, and press Run.';
  if (target.value) return choose(watchedOf(target.value) ?? contents.Scenarios[target.value]);
  session.draft = { Name: 'mine', Files: [], Seed: '1', other: null, Changes: null };
  $('source-box').open = true;
  if (isBrowsing) return;
  $('source').focus();
  if (!hasTypedText()) $('source').select();
};

$('seed').onchange = ({ target }) => {
  const Seed = target.value.trim();
  if (isSeed(Seed)) change({ Seed, Changes: null }); else complainAt(target, `The seed is “${Seed}”, want a whole number such as 7.`);
};

$('share').onclick = async () => {
  await settled();
  if (!session.state) return;
  await writeLink();
  const copied = await navigator.clipboard?.writeText(location.href).then(() => true, () => false);
  const field = element('input', { readonly: '', value: location.href, 'aria-label': 'The link' });
  const local = /^(localhost|127\.)/.test(location.hostname) ? ' It opens where this page is served at the same address.' : '';
  notify(`${copied ? 'The link is copied' : 'Copy this link'}: it holds the scenario, the seed and the current time.${local}`, {}, field);
  if (!copied) field.select();
};

function typed() {
  const state = { Name: 'mine', Seed: '1', ...session.state, ...session.draft }, Source = $('source').value;
  const isSame = Source === state.Source?.replaceAll('\r\n', '\n');
  return { ...state, Source, Changes: isSame && state.Changes || null, ownTiming: isSame ? state.ownTiming : undefined, grown: isSame ? state.grown : undefined };
}

$('run').onclick = async () => {
  const state = typed();
  await change(state, { isEdit: Boolean(session.state) && state.Source !== session.state.Source });
  scrollTo(0, 0); // to the run, or to what is wrong
};

$('download').onclick = async () => {
  await settled();
  if (hasTypedText()) downloadScenario(typed()); else downloadRun();
};

function downloadRun() {
  if (!session.state) return;
  if (session.runs[0].Repro) download('repro.json', session.runs[0].Repro); else downloadScenario(session.state);
}

function downloadScenario(state) {
  const line = /^# .* --seed \d+\r?\n/, name = fileName(state);
  download(name, `# ${contents.Program} run ${name} --seed ${state.Seed}\n${state.Source.replace(line, '')}`);
  for (const f of state.Files ?? []) if (/\.(csv|txt|prom|om)$/i.test(f.name)) download(f.name, f.text);
}

// ownerOf returns the scenario to which data files belong if they are opened alone: the latest that names one of them.
function ownerOf(files) {
  const candidates = [session.draft?.Source && typed(), refused, typed(), session.state];
  return candidates.find((state) => files.some((f) => state?.Source?.includes(f.name))) ?? typed();
}

$('open').onchange = async ({ target }) => {
  const chosen = [...target.files];
  target.value = '';
  if (chosen.reduce((sum, f) => sum + f.size, 0) > MOST) return notify('These files are larger than 4 MB. Use the lightcone command for them.');
  if (!chosen.length) return;
  const reader = new Engine();
  try {
    const Chosen = await Promise.all(chosen.map(async (f) => ({ Name: f.name, Data: base64(await f.arrayBuffer()) })));
    const { Name, Source, Files, Seed, Changes, Version, Digest } = await reader.ask({ ...ownerOf(chosen), Verb: 'open', Chosen });
    const state = { Name, Source, Files, Seed, Changes, other: null };
    refused = state;
    await reopen('file', { state, version: Version, digest: Digest });
  } catch (e) {
    notify('This cannot be opened.', {}, verbatim(e.message));
  }
  reader.stop();
  scrollTo(0, 0);
};

// acceptFile lets a file replace the tour, once its run has come.
function acceptFile(how) {
  if (!how.isFile) return;
  keepInHistory();
  leaveTour();
}

// acceptEdit lets Back return to the run before an edit of the text.
function acceptEdit(how) { if (how.isEdit) keepInHistory(); }

session.shown.push(acceptFile, acceptEdit, revealRun, forgetChoice, forgetOverview, showSystem, showUsableControls, showConditions, showQuorums, showRuns, showOverview, redrawPictures, showDivergence, showTourChange, showOfferedSettings, showScenario);
player.moved.push(showNodes, showTourMove);
addEventListener('hashchange', openLink);
await openLink();
performance.mark('ready');
