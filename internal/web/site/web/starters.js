// Starters: the scenarios that the names of protocols stand for, and the comparison of a run with another protocol.

import { contents } from './engine.js';

/** @typedef {{Name: string, Source: string, Watched: string, About: string, Serves: boolean, Set: ?string[]}} Starter */

/**
 * @param {?string} name
 * @returns {Starter | undefined}
 */
export const starterOf = (name) => contents.Starters.find((s) => s.Name === name);

/**
 * Returns a protocol's scenario for watching.
 * @param {string} name
 * @returns {{Name: string, Source: string} | undefined}
 */
export function watchedOf(name) {
  const starter = starterOf(name);
  return starter && { Name: starter.Name, Source: starter.Watched };
}

/**
 * Returns the starters that can take the place of a scenario's protocol.
 * @param {{Protocol: string, Serves: boolean}} reading
 * @returns {Starter[]}
 */
export function alternativesTo({ Protocol, Serves }) {
  if (starterOf(Protocol)?.Set === null) return [];
  return contents.Starters.filter((s) => s.Set && s.Serves === Serves && s.Name !== Protocol);
}

/**
 * Returns the overrides of the second run of a comparison.
 * @param {string} other an override, or the name of a protocol
 * @param {{Replicas: number}} reading that of the first run
 * @returns {string[]}
 */
export function overridesOf(other, { Replicas }) {
  const overrides = starterOf(other)?.Set;
  return overrides ? [...overrides, `nodes=${Replicas} replicas`] : [other];
}
