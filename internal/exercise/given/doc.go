// Package given describes an execution that a scenario spells out, as an exercise on logical clocks does: named events
// on each node, and the messages between them.
//
// [Keys] holds what the user wrote, and [Compile] turns it into an [Execution] with a time for each event. Packages
// traffic and broadcast perform the events, and report each in a [Stamped] note. Diagrams and package answer read only
// those notes, so they show what happened even if a fault changed the execution.
package given
