// Package swarm draws the settings of a run from what a scenario and its protocol say is possible.
//
// Rare things need the absence of common ones, so each draw leaves some kinds of trouble out altogether and has others far more
// often than the scenario (Groce, Zhang, Eide, Chen and Regehr, Swarm Testing, ISSTA 2012).
//
// A Space has choices from three sources, of which the later wins:
//
//   - what the scenario has: fewer nodes, shorter runs, each kind of mishap and of drawn fault left out or more often, faster and
//     slower links, disks and clients. No kind of trouble is drawn that the scenario lacks;
//   - the Features and Operations of the protocol (package declare);
//   - the scenario's section swarm.
//
// A key that an override sets (--set) is not drawn.
package swarm
