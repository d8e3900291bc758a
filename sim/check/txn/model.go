package txn

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/spell"
)

// Model is a consistency model, under the name that Elle gives it. [Models] lists them all.
type Model string

// The most common models.
const (
	ReadUncommitted    Model = "read-uncommitted"
	ReadCommitted      Model = "read-committed"
	ReadAtomic         Model = "read-atomic"
	RepeatableRead     Model = "repeatable-read"
	SnapshotIsolation  Model = "snapshot-isolation"
	Serializable       Model = "serializable"
	StrictSerializable Model = "strict-serializable"
)

// shape is a set of cycles. Each shape includes the shapes before it.
type shape uint8

const (
	noCycles    shape = iota
	writesOnly        // G0: only write-write dependencies
	noRW              // G1c: no read-write dependency
	singleRW          // G-single: at most one
	nonadjacent       // G-nonadjacent: no two in a row
	anyCycle          // G2
)

// order says which edges a cycle may use besides dependencies. Each order includes the orders before it.
type order uint8

const (
	dataOnly order = iota
	processOrder
	realtimeOrder
	orders
)

// rules says what a model forbids. Every model forbids garbage reads and duplicate elements.
type rules struct {
	shape shape // the cycles that are forbidden
	order order // the edges that those cycles may use

	internal   bool // a read must agree with its transaction's earlier reads and writes
	lostUpdate bool
	visibility visibility
	readers    readerSet

	// prefix forbids only the cycles in which each read-write edge follows a write-read edge (Cerone and Gotsman 2016).
	prefix bool
}

// readerSet says which reads have read-write dependencies, and so must precede the writes that they missed.
type readerSet uint8

const (
	allReads    readerSet = iota
	cursorReads           // a transaction's last read of a key before it writes to that key
	updateReads           // the reads of transactions that write

	// All reads, but only on the writes of transactions that write a key that the reader writes too. These dependencies
	// are not transitive, so a read needs an edge to every such write that it missed.
	conflictingReads
)

// forbidsG1 reports whether transactions may read only committed data.
func (r rules) forbidsG1() bool { return r.shape >= noRW }

// cycles returns the forbidden cycles among those that use the edges of an order.
func (r rules) cycles(o order) shape {
	if o > r.order {
		return noCycles
	}
	return r.shape
}

type definition struct {
	name    Model
	aliases string
	rules   rules
	implies Model // a weaker model that the rules do not include

	// If the rules are only a part of the model, unchecked names the rest. A history that keeps the rules then satisfies
	// the model only if it satisfies the stronger model. That model also decides a history that exhausts the budget.
	unchecked string
	stronger  Model
}

const (
	consistentView            Model = "consistent-view"
	parallelSnapshot          Model = "parallel-snapshot-isolation"
	strongSessionSnapshot     Model = "strong-session-snapshot-isolation"
	strongSessionSerializable Model = "strong-session-serializable"
)

// definitions lists the models, roughly from the weakest to the strongest. Elle's models of single operations come last.
var definitions = [...]definition{
	{name: ReadUncommitted, aliases: "PL-1", rules: rules{shape: writesOnly}},
	{name: "strong-session-read-uncommitted", aliases: "strong-session-PL-1",
		rules: rules{shape: writesOnly, order: processOrder}},
	{name: "strong-read-uncommitted", aliases: "strong-PL-1", rules: rules{shape: writesOnly, order: realtimeOrder}},
	{name: ReadCommitted, aliases: "PL-2", rules: rules{shape: noRW}},
	{name: "strong-session-read-committed", aliases: "strong-session-PL-2",
		rules: rules{shape: noRW, order: processOrder}},
	{name: "strong-read-committed", aliases: "strong-PL-2", rules: rules{shape: noRW, order: realtimeOrder}},
	{name: "monotonic-atomic-view", rules: rules{shape: noRW, visibility: readSoFar}},
	{name: "monotonic-view", aliases: "PL-2L", rules: rules{shape: noRW, visibility: readSoFar},
		unchecked: "G-monotonic cycles of more than two transactions", stronger: consistentView},
	{name: "monotonic-snapshot-read", aliases: "PL-MSR", rules: rules{shape: noRW, visibility: readSoFar},
		unchecked: "G-MSR cycles of more than two transactions", stronger: SnapshotIsolation},
	{name: "cursor-stability", aliases: "PL-CS", rules: rules{shape: anyCycle, readers: cursorReads, lostUpdate: true}},
	{name: ReadAtomic, rules: rules{shape: noRW, internal: true, visibility: readAtAll}},
	{name: "causal-cerone", rules: rules{shape: noRW, internal: true, visibility: causalPast},
		stronger: parallelSnapshot},
	{name: "prefix", rules: rules{shape: nonadjacent, internal: true, prefix: true}},
	updateAtomic("update-atomic"),
	updateAtomic("ROLA"),
	{name: consistentView, aliases: "PL-2+", rules: rules{shape: singleRW, lostUpdate: true}},
	{name: "forward-consistent-view", aliases: "PL-FCV", rules: rules{shape: singleRW, lostUpdate: true},
		unchecked: "G-SIb cycles through start dependencies", stronger: SnapshotIsolation},
	{name: "update-serializable", aliases: "PL-3U", implies: consistentView,
		rules:     rules{shape: anyCycle, readers: updateReads, lostUpdate: true},
		unchecked: "G-update cycles through a read-only transaction", stronger: RepeatableRead},
	{name: parallelSnapshot, rules: consistent(singleRW, dataOnly)},
	{name: RepeatableRead, aliases: "PL-2.99", rules: rules{shape: anyCycle, lostUpdate: true}},
	{name: SnapshotIsolation, aliases: "PL-SI", rules: consistent(nonadjacent, dataOnly)},
	{name: strongSessionSnapshot, rules: consistent(nonadjacent, processOrder)},
	{name: "strong-snapshot-isolation", rules: consistent(nonadjacent, realtimeOrder)},
	// The checker tries every order of versions, so it cannot tell conflict serializability from view serializability.
	{name: "view-serializable", aliases: "1SR", rules: consistent(anyCycle, dataOnly)},
	{name: Serializable, aliases: "PL-3 conflict-serializable", rules: consistent(anyCycle, dataOnly)},
	{name: strongSessionSerializable, aliases: "session-serializable", rules: consistent(anyCycle, processOrder)},
	{name: StrictSerializable, aliases: "PL-SS strong-serializable", rules: consistent(anyCycle, realtimeOrder)},

	ofOperations("monotonic-reads", strongSessionSnapshot),
	ofOperations("monotonic-writes", strongSessionSnapshot),
	ofOperations("read-your-writes", strongSessionSnapshot),
	ofOperations("writes-follow-reads", strongSessionSnapshot),
	ofOperations("PRAM", strongSessionSerializable),
	ofOperations("causal", strongSessionSerializable),
	ofOperations("sequential", strongSessionSerializable),
	ofOperations("linearizable", StrictSerializable),
}

// consistent returns the rules that forbid some cycles, internal inconsistency and lost updates.
func consistent(sh shape, o order) rules {
	return rules{shape: sh, order: o, internal: true, lostUpdate: true}
}

// updateAtomic defines update atomicity (Cerone, Bernardi and Gotsman 2015), which Elle once called ROLA.
func updateAtomic(name Model) definition {
	return definition{
		name:     name,
		rules:    rules{shape: anyCycle, readers: conflictingReads, internal: true, lostUpdate: true, visibility: readAtAll},
		stronger: parallelSnapshot,
	}
}

// ofOperations defines a model of single operations. Elle accepts these names, and forbids nothing under them.
func ofOperations(name, stronger Model) definition {
	return definition{
		name:      name,
		unchecked: "anomalies of this model, which is defined for single operations rather than transactions,",
		stronger:  stronger,
	}
}

// Models returns all models, roughly from the weakest to the strongest, and then Elle's models of single operations.
func Models() []Model {
	all := make([]Model, len(definitions))
	for i, d := range definitions {
		all[i] = d.name
	}
	return all
}

// ParseModel returns the model with the given name. It also accepts Adya's names, such as PL-2, and ignores case and a
// leading colon.
func ParseModel(name string) (Model, error) {
	d, err := lookUp(name)
	return d.name, err
}

func lookUp(name string) (definition, error) {
	clean := strings.NewReplacer("_", "-", " ", "-").Replace(strings.TrimPrefix(strings.TrimSpace(name), ":"))
	var names []string
	for _, d := range definitions {
		for _, n := range append(strings.Fields(d.aliases), string(d.name)) {
			if strings.EqualFold(n, clean) {
				return d, nil
			}
		}
		names = append(names, string(d.name))
	}
	distance := func(n string) int { return spell.Distance(strings.ToLower(spell.Clip(clean, 60)), n) }
	if near := slices.MinFunc(names, func(a, b string) int { return distance(a) - distance(b) }); distance(near) <= len(near)/3 {
		return definition{}, fmt.Errorf("unknown consistency model %q; did you mean %q?", name, near)
	}
	return definition{}, fmt.Errorf("unknown consistency model %q, want one of %s", name, strings.Join(names, ", "))
}
