package fault

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
)

// Kind is a type of fault that affects one node for a period of time.
type Kind uint8

const (
	Crash       Kind = iota // the node crashes and later restarts
	Stop                    // the node crashes permanently, even after all other faults are healed (crash-stop)
	Midway                  // the node crashes between two effects of a handler, and later restarts
	Pause                   // the node is suspended with its state intact, and later resumes
	Isolate                 // the node is partitioned from all others, in both directions
	Mute                    // the node's outgoing messages are lost; incoming ones arrive
	Deafen                  // the node's incoming messages are lost; outgoing ones arrive
	OmitSend                // some outgoing messages are omitted: Degree.P, Max, Peers
	OmitReceive             // some incoming messages are omitted: Degree.P, Max, Peers
	Slow                    // the node runs slower: Degree.Factor, Work
	Drift                   // the node's clock runs fast or slow: Degree.PPM
	DiskSlow                // writes take longer: Degree.Factor
	DiskFull                // writes block until the disk has space
	DiskLost                // the node crashes and restarts with an empty disk
	DiskOld                 // the node crashes and restarts from its last backup
	LoseWrites              // acknowledged writes are lost in the next crash: Degree.P, Max
	TearWrites              // writes are torn in the next crash: Degree.P, Max
	Lie                     // the node is Byzantine: Degree.How
	Errors                  // the node responds to some requests with an error: Degree.P
	Kill                    // the node's program gets SIGKILL, and later restarts
	Terminate               // the node's program gets SIGTERM, and later restarts: Degree.Grace
	Upgrade                 // like Terminate, but another version restarts: Degree.Version, Grace
	Failpoint               // the node's program fails at some of its own calls: Degree.Action
)

func (k Kind) String() string {
	if f := k.form(); f != nil {
		return f.Name
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Kinds returns all kinds of lasting faults of a single node.
func Kinds() []Kind {
	var list []Kind
	for i := range forms {
		if forms[i].kind != noKind { // forms also defines partitions, clock steps and the like
			list = append(list, forms[i].kind)
		}
	}
	return list
}

// ParseKind returns the kind with the given name.
func ParseKind(name string) (Kind, bool) {
	if f := formOf(name); f != nil && f.kind != noKind {
		return f.kind, true
	}
	return 0, false
}

// kindsText lists the names of all kinds except the given ones.
func kindsText(without ...Kind) string {
	var names []string
	for _, k := range Kinds() {
		if !slices.Contains(without, k) {
			names = append(names, k.String())
		}
	}
	return strings.Join(names, ", ")
}

// On returns the action that injects this kind of fault on a node, in a world with the given number of nodes. Faults
// that are healed by name, such as cuts, use name. A Midway crash happens before the first effect.
func (k Kind) On(node sim.NodeID, nodes int, name string, d Degree) sim.Action {
	const effectsBeforeCrash = 0
	return k.action(node, nodes, name, effectsBeforeCrash, d)
}

// action is like On, but also takes the number of handler effects, such as sends, that precede a Midway (mid-handler)
// crash.
func (k Kind) action(node sim.NodeID, nodes int, name string, effects int, d Degree) sim.Action {
	f := k.form()
	if f == nil {
		panic("fault: no such " + k.String())
	}
	return f.actionOn(&arguments{Spec: Spec{Degree: d}, node: node, name: name, effects: effects}, nodes)
}

// actionOn returns the action that injects this kind of fault on d.node, in a world with the given number of nodes.
func (f *Form) actionOn(d *arguments, nodes int) sim.Action {
	if f.kind.isCut() {
		d.From = []sim.NodeID{d.node}
		d.To = allBut(nodes, d.node)
	}
	return f.action(d)
}

// isCut reports whether the kind is a partition.
func (k Kind) isCut() bool { return k == Isolate || k == Mute || k == Deafen }
