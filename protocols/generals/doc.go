// Package generals implements the Byzantine generals algorithms of Lamport, Shostak and Pease: OM(m) with oral
// messages, and SM(m) with signed messages.
//
// Node 0 is the commander, and all other nodes are lieutenants. The commander sends an [Order], attack or retreat. Some
// generals are traitors (liars, in the simulator's API), which may send anything or nothing. The goals are (section 1
// of the paper):
//
//	IC1  All loyal lieutenants obey the same order.
//	IC2  If the commander is loyal, every loyal lieutenant obeys the order that it sends.
//
// With oral messages, tolerating m traitors takes more than 3m generals, and OM(m) then succeeds in m+1 rounds of
// messages (theorem 1). With signatures, SM(m) succeeds for any number of generals with at most m traitors (theorem 2).
//
//	cfg := generals.Config{Generals: 4, M: 1, Order: generals.Attack, Round: 50 * time.Millisecond}
//	w, err := sim.New(sim.Config{
//		Nodes:      4,
//		New:        generals.New(cfg),
//		Properties: cfg.Properties(),
//		Liars:      fault.Liars(),
//		Faults:     []sim.Fault{sim.Schedule{{Action: sim.Lie{Node: 2, How: "corrupt"}}}},
//	})
//
// The algorithms are in process.go, oral.go and signed.go. count.go has closed forms for their message counts.
//
// # Assumptions
//
// As in the paper (section 2), every message is delivered as it was sent (A1), its receiver knows who sent it (A2), and
// a missing message can be detected (A3). The timing model is therefore synchronous: all generals start at the same
// time, and Config.Round, on each general's own clock, exceeds any message delay and any difference between clocks. A
// message that arrives after its round counts as not sent. A missing value counts as retreat, so silence is just
// another lie.
//
// A traitor rewrites, withholds or repeats its node's messages, and knows everything that its node knows. It cannot
// impersonate another general (A2): a message whose path does not end with its sender is ignored. In SM(m), it also
// cannot create or alter another general's signed message (A4): only a [Key] can create a [Signed] message, and a
// traitor has only the traitors' keys. Signatures are modeled by this rule alone, without cryptography.
//
// A general that crashes, or omits to send or receive a message, counts as a traitor. A message that the network loses
// breaks A1 instead, and excuses no general.
//
// # Not modeled
//
// Networks that are not fully connected (section 5 of the paper), more than two orders, generals that start at
// different times or recover, and algorithms that need fewer messages than OM(m), whose count grows as n to the power
// m+1.
//
// # References
//
// L. Lamport, R. Shostak, M. Pease, The Byzantine Generals Problem, ACM TOPLAS 4(3), 1982. M. Pease, R. Shostak, L.
// Lamport, Reaching Agreement in the Presence of Faults, JACM 27(2), 1980 (the same algorithm in terms of a tree of
// paths). D. Dolev, H. R. Strong, Authenticated Algorithms for Byzantine Agreement, SIAM J. Comput. 12(4), 1983 (when a
// signed message is too late).
package generals
