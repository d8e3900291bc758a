package storeoracle

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/testkit/relation"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
)

const (
	lossWrites   = 30
	lossInterval = 100 * time.Millisecond // between two writes
	lossDuration = 7 * time.Second        // leaves time for a failover after the last fault
	lossSettling = 3 * time.Second        // after a repair
	lossRounds   = 30                     // of reads, since a read may ask only some of the replicas
)

const lossUncounted = relation.Exemption("the run says that its lost writes are not counted")

// The acknowledged writes that cannot be read back after all possible repairs are those that the run reports as lost.
func TestRelationLostWritesAreThoseThatCannotBeReadBack(t *testing.T) {
	for _, store := range stores() {
		t.Run(store.Name, func(t *testing.T) {
			uncounted := 0
			rel := relation.Relation[setting]{
				Generate: func(r *sim.Rand) []setting {
					settings, nodes := drawSettings(r, store)
					return append(settings, lossDrawFaults(r, nodes)...)
				},
				Check: func(seed uint64, settings []setting) error {
					err := lossCheck(store, seed, settings)
					if errors.Is(err, lossUncounted) {
						uncounted++
					}
					return err
				},
				// Many of the faults leave a small store without a quorum, and the share varies more in a small sample.
				MinApplied: float64(tier.Size(10, 20, 30)) / 100,
			}
			cases := tier.Size(6, 60, 500)
			rel.Test(t, 1+tier.Offset(), cases)
			// At most a third may be uncounted, give or take two standard deviations.
			require.LessOrEqual(t, float64(uncounted), float64(cases)/3+math.Sqrt(float64(cases)), "runs without a count")
		})
	}
}

// lossDrawFaults returns faults that begin while the client writes. Some of them outlast the run.
func lossDrawFaults(r *sim.Rand, nodes int) (faults []setting) {
	add := func(kind string, node int, at time.Duration, more string) {
		faults = append(faults, setting(fmt.Sprintf("faults[]={kind: %s, nodes: [%d], at: %v%s}", kind, node, at, more)))
	}
	for range 1 + r.IntN(2) {
		node := r.IntN(nodes)
		at := time.Duration(500+r.IntN(2000)) * time.Millisecond
		length := relation.Pick(r, ", for: 100ms", ", for: 1s", ", for: 1s", ", for: 1h")
		kind := r.IntN(8)
		if nodes == 1 { // a single server cannot be partitioned
			kind = relation.Pick(r, 0, 0, 0, 2, 7)
		}
		switch kind {
		case 0, 1:
			add("crash", node, at, length)
		case 2:
			add(relation.Pick(r, "stop", "crash"), node, at, "")
		case 3, 4:
			add("partition", node, at, length)
		case 5, 6: // the server may take writes with it that it could not pass on
			add("partition", node, at, "")
			add("stop", node, at+time.Second, "")
		case 7:
			add("disk-lost", node, at, length)
		}
	}
	return faults
}

// lossPlan returns a run in which one client sends writes to all servers in turn. Each write has a key of its own.
func lossPlan(store declare.Protocol, seed uint64, settings []setting) (*scenario.Plan, error) {
	bare, err := read(store, "duration: 10s\n", settings)
	if err != nil {
		return nil, err
	}
	var requests []string
	for i := range lossWrites {
		at := time.Duration(i+5) * lossInterval
		requests = append(requests, fmt.Sprintf("{at: %v, to: %d, operation: put, key: k%d, value: v}", at, i%bare.NodeCount(), i))
	}
	const text = "duration: %v\nclients: {count: 1, lanes: %d, timeout: 500ms, workload: {loop: none}, requests: [%s]}\n"
	s, err := read(store, fmt.Sprintf(text, lossDuration, lossWrites, strings.Join(requests, ", ")), settings)
	if err != nil {
		return nil, err
	}
	return s.Plan(seed)
}

func lossCheck(store declare.Protocol, seed uint64, settings []setting) error {
	if _, err := read(store, "duration: 10s\n", settings); err != nil {
		return relation.Exemption("the settings contradict each other, as they can after shrinking")
	}
	plan, err := lossPlan(store, seed, settings)
	if err != nil {
		return err
	}
	o, err := plan.Execute(scenario.Execution{Lean: true})
	if err != nil {
		return err
	}
	if o.Result.Now < sim.Time(lossDuration) {
		return lossExcuse(settings, o.Result.Err)
	}
	least, most := lossReported(o)
	switch {
	case least > 0 || most < lossWrites:
	case caveats.Has(o.ClassifiedKinds(), caveats.Down):
		return relation.Exemption("the run ends with the service down, and gives no count")
	default:
		return lossUncounted
	}

	// A plan runs only once, and its world is closed afterward. The same seed gives the same run again.
	if plan, err = lossPlan(store, seed, settings); err != nil {
		return err
	}
	missing, err := lossReadBack(plan, settings, o.History)
	if err != nil {
		return err
	}
	// Only a store that makes no promise may let a repair destroy writes.
	if len(missing) > most && len(o.Plan.Instance.Promises) == 0 && lossLeadersAtEnd(store, seed, settings) > 1 {
		return relation.Exemption("two servers still lead at the end, and one overwrites the other's writes after the repair")
	}
	if len(missing) < least || len(missing) > most {
		return fmt.Errorf("the run reports %d to %d lost writes, but %d cannot be read back: %v", least, most, len(missing), missing)
	}
	return nil
}

// lossLeadersAtEnd repeats a run that has succeeded before, and returns the number of servers that lead at its end.
func lossLeadersAtEnd(store declare.Protocol, seed uint64, settings []setting) int {
	plan, _ := lossPlan(store, seed, settings)
	w, _ := sim.New(plan.Config)
	w.Run()
	return len(w.View().Holders(store.LeadingRole()))
}

// lossExcuse returns an exemption for an error that has ended a run, if the run has left the usual failure model.
func lossExcuse(settings []setting, err error) error {
	if slices.ContainsFunc(settings, func(s setting) bool { return s.Kind() == "disk-lost" }) {
		return relation.Exemption("a server that has lost its disk violates an invariant, which ends the run")
	}
	if e, ok := errors.AsType[*sim.Error](err); ok && e.Verdict == sim.Violation {
		return relation.Exemption("a violation ends the run, as when a partition breaks the store's assumptions")
	}
	return err
}

// lossReported returns the bounds that a run gives for its lost writes.
func lossReported(o *scenario.Outcome) (least, most int) {
	notes := o.ClassifiedKinds()
	i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == declare.WritesLost })
	hasValue := i >= 0 && !math.IsNaN(o.Measures[i].Value)
	switch {
	case hasValue && o.Measures[i].Above:
		return int(o.Measures[i].Value), lossWrites
	case hasValue:
		return int(o.Measures[i].Value), int(o.Measures[i].Value)
	case caveats.Has(notes, caveats.LostWrites):
		return 1, lossWrites
	case i >= 0, metrics.LeavesLossUncounted(o.Plan.Instance, o.Measures), caveats.Has(notes, caveats.Down):
		return 0, lossWrites
	}
	return 0, 0
}

// lossReader takes the client's place after the run. It keeps the responses to its reads, by the ID of the request.
type lossReader struct{ replies map[uint64]kv.Reply }

func (*lossReader) Init(*sim.Env)         {}
func (*lossReader) Timeout(*sim.Env, any) {}
func (r *lossReader) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	if reply, ok := m.(kv.Reply); ok && reply.Status == kv.OK {
		r.replies[reply.ID] = reply
	}
}

// lossWorld is a run that goes on after its end.
type lossWorld struct {
	*sim.World
	client  sim.NodeID // the servers come before it
	reader  *lossReader
	lastID  uint64
	missing []string        // the keys of the acknowledged writes that no read has found so far
	denied  map[string]bool // the keys for which a read has succeeded and found nothing
}

// lossReadBack repeats a run, repairs what can be repaired, and returns the keys of the acknowledged writes that are gone.
func lossReadBack(plan *scenario.Plan, settings []setting, history check.History) (missing []string, err error) {
	w := &lossWorld{
		client: sim.NodeID(plan.Scenario.NodeCount()),
		reader: &lossReader{replies: map[uint64]kv.Reply{}},
		lastID: 1 << 40, // beyond the client's own requests
		denied: map[string]bool{},
	}
	for _, op := range history {
		if op.Outcome == check.OK {
			w.missing = append(w.missing, op.Op.Key)
		}
	}
	cfg := plan.Config
	cfg.Until = sim.Time(time.Hour)
	cfg.Properties = nil
	cfg.New = func(id sim.NodeID) sim.Process {
		if id == w.client && w.World != nil && w.Now() >= sim.Time(lossDuration) {
			return w.reader
		}
		return plan.Config.New(id)
	}
	if w.World, err = sim.New(cfg); err != nil {
		return nil, err
	}
	defer w.Close()
	w.wait(lossDuration)

	repairs := []sim.Action{sim.Heal{}, sim.Crash{Node: w.client}, sim.Recover{Node: w.client}}
	var replacements []sim.Action
	for id := range w.client {
		switch {
		case w.View().Up(id):
		case lossIsForGood(settings, id):
			replacements = append(replacements, sim.LoseDisk{Node: id}, sim.Recover{Node: id})
		default:
			repairs = append(repairs, sim.Recover{Node: id})
		}
	}
	if err := w.readAfter(repairs); err != nil {
		return nil, lossExcuse(settings, err)
	}
	// Empty servers come last, since they could outvote those that have the data.
	if err := w.readAfter(replacements); err != nil {
		return nil, relation.Exemption("the store does not accept an empty server in the place of one that is gone")
	}
	if slices.ContainsFunc(w.missing, func(key string) bool { return !w.denied[key] }) {
		return nil, relation.Exemption("no repair lets the store serve reads again, as when its only current server is gone")
	}
	return w.missing, nil
}

// lossIsForGood reports whether a server has been stopped, or has crashed without a repair. After any other crash, it comes
// back with its disk.
func lossIsForGood(settings []setting, id sim.NodeID) bool {
	return slices.ContainsFunc(settings, func(s setting) bool {
		isEndless := s.Kind() == "stop" || s.Kind() == "crash" && !strings.Contains(string(s), "for:")
		return isEndless && strings.Contains(string(s), fmt.Sprintf("nodes: [%d]", id))
	})
}

// wait lets time pass. A panic in a server shows in Err.
func (w *lossWorld) wait(d time.Duration) { _ = w.RunUntil(w.Now().Add(d)) }

// readAfter makes some repairs, and then looks for the missing keys.
func (w *lossWorld) readAfter(repairs []sim.Action) error {
	if len(repairs) == 0 || len(w.missing) == 0 {
		return nil
	}
	for _, a := range repairs {
		if err := w.Act(a); err != nil {
			return err
		}
	}
	w.wait(lossSettling)
	for round := 0; round < lossRounds && len(w.missing) > 0; round++ {
		if err := w.readMissing(); err != nil {
			return err
		}
	}
	return w.Err()
}

// readMissing asks every server for every missing key.
func (w *lossWorld) readMissing() error {
	keys := map[uint64]string{}
	for _, key := range w.missing {
		for server := range w.client {
			w.lastID++
			keys[w.lastID] = key
			if err := w.Inject(w.client, server, kv.Request{ID: w.lastID, Op: kv.Op{Kind: kv.Get, Key: key}}); err != nil {
				return err
			}
		}
	}
	w.wait(500 * time.Millisecond)
	for id, key := range keys {
		reply, ok := w.reader.replies[id]
		if reply.Result.Found {
			w.missing = slices.DeleteFunc(w.missing, func(k string) bool { return k == key })
		} else if ok {
			w.denied[key] = true
		}
	}
	return nil
}
