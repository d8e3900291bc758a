// Settings: controls that are made from the schema, the list of faults, and the choice of a setting or a protocol to compare.

import { chooseModel } from './conditions.js';
import { $, button, element, option } from './dom.js';
import { unpacked } from './engine.js';
import { change, session } from './session.js';
import { alternativesTo } from './starters.js';

const loaded = unpacked('schema.json.gz', 'application/json').then((r) => r.json());
let schema, fields = [], shape;

const longForm = (s) => s.anyOf?.[0].$ref ? s.anyOf[0] : s; // a section that also has a short form
const resolved = (s) => longForm(s).$ref ? { ...schema.$defs[longForm(s).$ref.split('/').pop()], ...s } : s;
const reading = () => session.runs[0].Reading;
const choicesOf = (s) => s.type === 'boolean' ? ['true', 'false'] : s.enum?.filter(Boolean);

// A timing model alone leaves the delays as they are, so it gets those of the network switch.
const MODEL_ALONE = /^(?:\{\s*model:\s*)?(synchronous|partially-synchronous|asynchronous)\s*\}?$/;

// changeSetting sets a key, or removes it if the value is blank. An error appears at the field, if there is one.
export function changeSetting(key, value, field) {
  const text = value.trim();
  const model = key === 'network.timing' && text.match(MODEL_ALONE)?.[1];
  if (model) return chooseModel(model, field);
  const says = text ? `${key} is now ${value}.` : `${key} was removed.`;
  return change({}, { Set: [`${key}=${text || 'null'}`], At: session.now, keepsView: true, says, field });
}

// groupsOf returns the fields of a scenario: [title, [{path, name, of}]].
function groupsOf({ Protocol, Services, Values }) {
  const top = schema.properties, under = (path, s) => [path, Object.entries(resolved(s).properties ?? {}).map(([name, of]) => ({ path: `${path}.${name}`, name, of: resolved(of) }))];
  return [
    ['the run', [...Services ? [] : ['nodes'], 'duration', 'warm-up'].map((name) => ({ path: name, name, of: resolved(top[name]) }))],
    ...(Services ?? []).map((path) => under(path, top.services.additionalProperties)),
    under('params', schema.$defs['params-of-' + Protocol]),
    ...Values.clients ? [under('clients', top.clients), under('clients.workload', resolved(top.clients).properties.workload)] : [],
    ...['network', 'clocks', 'disk'].map((key) => under(key, top[key])),
  ].filter(([, list]) => list.length);
}

function control(field) {
  const id = 'set-' + encodeURIComponent(field.path), choices = choicesOf(field.of), usual = reading().Defaults[field.path];
  const common = { id, 'aria-describedby': id + '-about', onchange(e) { field.typing = false; changeSetting(field.path, e.target.value, e.target); } };
  field.input = choices ? element('select', common, option('', usual ? `${usual} (default)` : 'default'), ...choices.map((c) => option(c)))
    : element('input', { ...common, oninput() { field.typing = true; }, onblur() { field.typing = false; }, placeholder: usual ?? '', autocomplete: 'off', autocapitalize: 'off', spellcheck: false });
  const keys = field.of.properties ? `: {${Object.keys(field.of.properties).join(', ')}}` : '';
  return element('div', {}, element('label', { for: id }, field.name), field.input, element('small', { id: id + '-about' }, (field.of.description ?? '') + keys));
}

export async function showSettings() {
  schema = await loaded;
  const r = reading(), groups = groupsOf(r), next = JSON.stringify([r.Protocol, groups.map(([title]) => title)]), faults = r.Faults ?? [];
  if (next !== shape) { // else the controls stay, and with them the focus
    [shape, fields] = [next, groups.flatMap(([, list]) => list)];
    $('settings').replaceChildren(...groups.map(([title, list], i) =>
      element('details', i < 2 ? { open: '' } : {}, element('summary', {}, title), element('div', { class: 'fields' }, ...list.map(control)))));
  }
  for (const f of fields) if (!f.typing) f.input.value = r.Values[f.path] ?? '';
  $('faults').replaceChildren(...faults.map((text, i) => element('p', {},
    Object.assign(button('Remove', () => { $('settings-box').firstChild.focus(); changeSetting(`faults[${i}]`, ''); }), { ariaLabel: 'Remove ' + text }), ' ', element('code', {}, text))));
  const key = session.state.other?.split('=')[0] ?? $('compare-key').value;
  $('compare-key').replaceChildren(...fields.map((f) => option(f.path, `${f.path} (${valueOf(f.path).slice(0, 24)})`)), ...faults.map((text, i) => option(`faults[${i}]`, text.slice(0, 60))));
  if ([...$('compare-key').options].some((o) => o.value === key)) $('compare-key').value = key;
  if (!$('compare-value').value || $('compare-key').value !== key) $('compare-key').onchange({ target: $('compare-key') });
  showAlternatives();
}

function showAlternatives() {
  const names = alternativesTo(reading()).map((s) => s.Name);
  const chosen = [session.state.other, $('compare-protocol').value].find((name) => names.includes(name));
  $('compare-protocols').hidden = !names.length;
  $('compare-protocol').replaceChildren(...names.map((name) => option(name)));
  if (chosen) $('compare-protocol').value = chosen;
}

export const valueOf = (path) => reading().Values[path] ?? reading().Faults?.[path.match(/^faults\[(\d+)\]$/)?.[1]] ?? (reading().Defaults[path] || 'not set');

$('compare-key').onchange = ({ target }) => {
  const of = fields.find((f) => f.path === target.value)?.of ?? {}, choices = choicesOf(of);
  $('compare-values').replaceChildren(...(choices ?? of.examples ?? []).map((c) => option(c)));
  $('compare-value').value = choices?.find((c) => c !== valueOf(target.value)) ?? (reading().Values[target.value] ?? reading().Defaults[target.value] ?? '').replace(/\d+(\.\d+)?/g, (n) => 2 * n);
};

$('compare').onsubmit = async (e) => {
  e.preventDefault();
  const other = `${$('compare-key').value}=${$('compare-value').value.trim() || 'null'}`;
  if (await change({ other }, { At: session.now, diverge: true, field: $('compare-value'), says: 'These two runs have the same seed and differ in one setting. Your actions apply to both.' })) scrollTo(0, 0);
};

$('compare-protocols').onsubmit = async (e) => {
  e.preventDefault();
  const field = $('compare-protocol');
  const says = 'Both protocols have the same seed, network, clients and faults. An action on the leader hits the leader of both.';
  if (await change({ other: field.value, byRole: true }, { At: session.now, keepsView: true, field, says })) scrollTo(0, 0);
};

$('compare-end').onclick = () => change({ other: null }, { At: session.now });
