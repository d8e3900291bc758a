// Package swarm samples the settings of each run in a hunt from the ranges that a scenario and its protocol allow.
//
// Rare bugs often need common faults to be absent. Each sample therefore turns some kinds of faults off entirely, and
// makes others much more frequent than the scenario does (Groce, Zhang, Eide, Chen and Regehr, Swarm Testing, ISSTA
// 2012).
//
// A [Space] has choices from three sources, and a later source overrides an earlier one:
//
//   - Variations of the scenario: fewer nodes, shorter runs, each kind of message fault and random fault turned off or
//     made more frequent, and faster or slower links, disks and clients. Only fault types that the scenario already has
//     are injected.
//   - The protocol's Features and Operations (see package declare).
//   - The scenario's swarm section.
//
// [Space.DrawAttacked] leaves the faults to the adversary of simtest.Hunt, within what the scenario and the protocol's
// assumptions allow.
//
// A key that an override sets (--set) is not sampled.
package swarm
