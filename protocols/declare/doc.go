// Package declare describes a protocol so that scenarios can use it by name. A declaration lists the protocol's
// parameters, metrics, planted bugs and guarantees.
//
// A protocol's package exports one function, which takes one line to register in the list of protocols:
//
//	func Protocol() declare.Protocol {
//		return declare.Of(Params{Rounds: 10, Retry: 100 * time.Millisecond}, build, declare.Protocol{
//			Name:  "pingpong",
//			About: "Node 0 pings node 1 and retries when a message is lost",
//		})
//	}
//
//	func build(p Params, nodes int) (declare.Instance, error) {
//		return counting().Of(declare.Instance{New: ..., Properties: Properties()}), declare.AtLeast("pingpong", 2, nodes)
//	}
//
// Most authors need only [Of], [Protocol], [Instance] and [Counting], and [Benign] to name the failures that the protocol does not
// tolerate. A key-value store has a shorter form, [Store].
//
// A process keeps its counters in plain fields, which are lost in a crash. A [Counting] turns those counters into
// metrics, summed over all processes and across restarts, starting at the end of the warm-up.
package declare
