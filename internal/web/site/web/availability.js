// The availability view: the block diagram at the cursor, and lanes that show when the components and the system were down.

import { blockDiagram } from './blocks.js';
import { button, element } from './dom.js';
import { goTo } from './player.js';
import { LEFT, key, label, shape, timeline } from './plot.js';
import { session } from './session.js';

const LANE_HEIGHT = 18;
const THINNEST = 1.5; // pixels, so that a short outage stays visible
const FAINTEST = 0.45; // the opacity of a part of the run that has very little downtime

function bar(left, right, row, attributes) {
  const width = Math.max(right - left, THINNEST);
  return shape('rect', { x: left, y: row * LANE_HEIGHT + 2, width, height: LANE_HEIGHT - 4, ...attributes });
}

const laneName = (row, name) => label(LEFT - 6, (row + 0.5) * LANE_HEIGHT, name, name === 'system' ? 'end strong' : 'end');

function lanesPlot(view, period) {
  const lanes = [...view.Components ?? [], view.System];
  const draw = (x, from, to) => lanes.map((lane, row) => {
    const clipped = (time) => x(Math.min(Math.max(time, from), to));
    const visible = (lane.Down ?? []).filter((span) => span.To > from && span.From < to);
    const style = lane === view.System ? 'outage' : 'downtime';
    return shape('g', {},
      laneName(row, lane.Name),
      bar(clipped(view.From), x(to), row, { class: 'uptime' }),
      ...visible.map((span) => bar(clipped(span.From), clipped(span.To), row, { class: style })));
  });
  return timeline({ name: 'Periods of downtime. ' + view.Says, height: lanes.length * LANE_HEIGHT, period, draw });
}

function wholeRunPlot(view, end) {
  const part = end / view.Downtime.length;
  const draw = (x) => [
    laneName(0, 'whole run'),
    bar(x(view.From), x(end), 0, { class: 'uptime' }),
    ...view.Downtime.flatMap((share, i) => {
      const opacity = FAINTEST + (1 - FAINTEST) * share;
      return share > 0 ? bar(x(i * part), x((i + 1) * part), 0, { class: 'outage', opacity }) : [];
    }),
  ];
  return timeline({ name: 'Outages of the system in the whole run', height: LANE_HEIGHT, period: () => [0, end], draw });
}

function systemState(view, now, end) {
  if (now < view.From) return 'not measured yet';
  const covers = (span) => span.From <= now && (now < span.To || span.To === end);
  return view.System.Down?.some(covers) ? 'down' : 'up';
}

function legend(view) {
  const sentences = [view.Components ? 'Brown bars: a component is down. Red bars: the system is down.' : 'Red bars are outages.'];
  if (view.Downtime) sentences.push('In the lane of the whole run, short outages look longer than they are.');
  if (view.From > 0) sentences.push('The blank start is not measured.');
  if (view.Compressed) sentences.push('The lanes skip the idle time between faults; the percentage includes it.');
  return key(sentences.join(' '));
}

const fact = (name, text) => element('p', {}, element('b', {}, name + ': '), text);

export function availabilityView(run, stage) {
  const { Availability: view, End } = run.Overview;
  function diagramPeriod() {
    const [from, to] = stage.times();
    return [Math.max(from, run.Scene.From), Math.min(to, run.Scene.To)];
  }
  const plots = view.Downtime ? [lanesPlot(view, diagramPeriod), wholeRunPlot(view, End)] : [lanesPlot(view, () => [0, End])];
  const status = element('h2', {});
  const blocks = element('div', { class: 'scroll', tabindex: 0, role: 'group', 'aria-label': 'Block diagram' }, element('code', {}, view.Works));
  const aside = [status];
  if (view.Works) aside.push(blocks, fact('Measured', view.Measured), fact('Formula', view.Formula));
  const main = [...plots.map((p) => p.svg), legend(view)];
  if (view.Downtime && view.Longest) {
    aside.push(button('Go to the longest outage', () => goTo((view.Longest.From + view.Longest.To) / 2)));
  }

  function update() {
    const now = Math.min(session.now, End);
    for (const plot of plots) plot.update();
    if (now < run.Scene.From || now > run.Scene.To) return; // that part of the run is being recorded
    const state = systemState(view, now, End);
    status.textContent = `At ${stage.clock(now)}, the system is ${state}`;
    status.className = state === 'down' ? 'bad' : '';
    if (view.Diagram) blocks.replaceChildren(blockDiagram(view.Diagram, stage.nodes()));
  }
  return { name: 'availability', main, aside, update };
}
