package tests

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

const historyDuration = 30 * time.Second

// TestHistoryRelations computes the leading metrics of every store again, from the text of history.jsonl. It shares no
// code with package meter. The bounds apply to each single run, and only those of the downtime allow for chance.
func TestHistoryRelations(t *testing.T) {
	long.Only(t, "it runs each store under a dozen conditions")
	compared := 0
	for _, p := range relationCatalog().Protocols() {
		if _, hasSection := p.Params().(scenario.System); !p.Serves || hasSection {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			for _, sets := range historyConditions(t, p) {
				for i := range tier.Size(0, 1, 5) {
					seed := uint64(1 + tier.Offset() + i)
					compared += compareWithHistory(t, p.Name, seed, sets)
				}
			}
		})
	}
	t.Logf("%d comparisons", compared)
	require.Positive(t, compared)
}

func planOfStarter(t *testing.T, protocol string, seed uint64, sets ...string) *scenario.Plan {
	t.Helper()
	s, _, err := relationCatalog().StartersFirst().Open(protocol, sets...)
	require.NoError(t, err)
	plan, err := s.Plan(seed)
	require.NoError(t, err)
	return plan
}

// historyConditions returns the overrides of each run of a store's starter.
func historyConditions(t *testing.T, p declare.Protocol) (all [][]string) {
	plan := planOfStarter(t, p.Name, 1)
	var replicas []string
	for node := range plan.Scenario.NodeCount() {
		isNode := func(h declare.Helper) bool { return h.Node == node }
		if !slices.ContainsFunc(plan.Instance.Helpers, isNode) {
			replicas = append(replicas, strconv.Itoa(node))
		}
	}

	conditions := []string{
		"network=lan",
		"network=wan",
		"network=partial",
		"network=async",
		"network.loss=10%",
		fmt.Sprintf("faults[]={partition: %s}", replicas[0]),
		fmt.Sprintf("faults[]={crash: [%s], at: 5s, for: 10s}", strings.Join(replicas, ", ")),
	}
	for i := range replicas {
		crashed := strings.Join(replicas[:i+1], ", ")
		conditions = append(conditions, fmt.Sprintf("faults[]={crash: [%s]}", crashed))
	}
	for _, condition := range conditions {
		all = append(all, []string{"duration=" + historyDuration.String(), condition})
	}
	return all
}

// compareWithHistory checks the metrics of one run, and returns how many it has compared.
func compareWithHistory(t *testing.T, protocol string, seed uint64, sets []string) (compared int) {
	command := fmt.Sprintf("lightcone run --protocol %s --seed %d --set '%s'", protocol, seed, strings.Join(sets, "' --set '"))
	o, err := planOfStarter(t, protocol, seed, sets...).Execute(scenario.Execution{})
	require.NoError(t, err, command)
	if o.Result.Now < sim.Time(historyDuration) {
		// The chain needs reliable links and a perfect failure detector. Without them, a violation ends its run.
		require.Equal(t, "chain-replication", protocol, "the run ended early: %s", command)
		return 0
	}

	want := readSavedHistory(t, o).bounds()
	ids := result.MetricIDs(o.Measures)
	for _, m := range o.Measures {
		id := ids[m.Name]
		b, ok := want[id]
		if !ok {
			continue
		}
		compared++
		if !b.contain(m.Value) {
			t.Errorf("%s is %.6g, but the history gives %.6g..%.6g: %s", id, m.Value, b.low, b.high, command)
		}
		delete(want, id)
	}
	// A run without faults need not track its outages.
	if o.Served == nil {
		delete(want, "longest_outage")
		delete(want, "availability_by_time")
	}
	require.Empty(t, want, "metrics are missing: %s", command)
	return compared
}

// savedOperation is a line of history.jsonl.
type savedOperation struct {
	Op      string
	Outcome string
	Invoke  time.Duration
	Return  *time.Duration // nil if the outcome is unknown
}

// savedHistory holds operations in the order of their invocations.
type savedHistory struct {
	operations []savedOperation
	start      time.Duration // when the clients start
	timeout    time.Duration // of one attempt
	deadline   time.Duration // of an operation with all its attempts
}

func readSavedHistory(t *testing.T, o *scenario.Outcome) savedHistory {
	files, err := o.DataFiles()
	require.NoError(t, err)
	i := slices.IndexFunc(files, func(f result.File) bool { return f.Name == "history.jsonl" })
	require.NotEqual(t, -1, i, "the run saves no history")

	clients := o.Plan.Scenario.Clients
	h := savedHistory{
		start:    time.Duration(clients.Start),
		timeout:  time.Duration(clients.Timeout),
		deadline: time.Duration(clients.Deadline),
	}
	_, afterHeader, _ := bytes.Cut(files[i].Data, []byte("\n"))
	for line := range bytes.Lines(afterHeader) {
		var op savedOperation
		require.NoError(t, json.Unmarshal(line, &op))
		h.operations = append(h.operations, op)
	}
	require.NotEmpty(t, h.operations)
	return h
}

// metricBounds are the lowest and the highest value of a metric that agree with a history.
type metricBounds struct{ low, high float64 }

func (b metricBounds) contain(value float64) bool {
	const rounding = 1e-6
	return b.low-rounding <= value && value <= b.high+rounding
}

// bounds returns the bounds of the leading metrics, by their ids.
func (h savedHistory) bounds() map[string]metricBounds {
	all := map[string]metricBounds{}
	byPrefix := map[string]savedHistory{
		"":       h,
		"read_":  h.without(func(op savedOperation) bool { return op.Op != "get" }),
		"write_": h.without(func(op savedOperation) bool { return op.Op == "get" }),
	}
	for prefix, some := range byPrefix {
		all[prefix+"availability"] = some.successesPer(float64(len(some.operations)))
		all[prefix+"latency_p50"] = some.latency(0.5)
		all[prefix+"latency_p99"] = some.latency(0.99)
	}
	measured := (historyDuration - h.start).Seconds()
	all["throughput"] = h.successesPer(measured)

	// Some operations can succeed during an outage of others, so a history gives no upper bound on the downtime.
	total, longest := h.minDowntime()
	all["longest_outage"] = metricBounds{longest.Seconds(), historyDuration.Seconds()}
	all["availability_by_time"] = metricBounds{0, 1 - total.Seconds()/measured}
	return all
}

func (h savedHistory) without(excluded func(savedOperation) bool) savedHistory {
	h.operations = slices.DeleteFunc(slices.Clone(h.operations), excluded)
	return h
}

// mayBePending reports whether an operation can still succeed after the end of the history. The metrics follow such an
// operation until it ends.
func (h savedHistory) mayBePending(op savedOperation) bool {
	return op.Return == nil && op.Invoke+h.deadline >= historyDuration
}

// successesPer bounds the number of successful operations, divided by divisor.
func (h savedHistory) successesPer(divisor float64) metricBounds {
	var succeeded, pending float64
	for _, op := range h.operations {
		switch {
		case op.Outcome == "ok":
			succeeded++
		case h.mayBePending(op):
			pending++
		}
	}
	return metricBounds{succeeded / divisor, (succeeded + pending) / divisor}
}

// latency bounds the p-quantile of the latency, in milliseconds.
func (h savedHistory) latency(p float64) metricBounds {
	var shortest, longest []time.Duration
	for _, op := range h.operations {
		if op.Return == nil {
			// The history does not say when the client gave up. A client that must not repeat a write stops after one attempt.
			shortest = append(shortest, min(h.timeout, h.deadline, historyDuration-op.Invoke))
			longest = append(longest, h.deadline)
			continue
		}
		waited := *op.Return - op.Invoke
		isRefusal := op.Outcome != "ok" && waited < min(h.timeout, h.deadline)
		if !isRefusal {
			shortest = append(shortest, waited)
			longest = append(longest, waited)
		}
	}
	slices.Sort(shortest)
	slices.Sort(longest)

	// Definitions of a sample quantile differ by one rank.
	rank := p * float64(len(shortest))
	low := shortest[int(math.Ceil(rank))-1]
	high := longest[int(rank)]
	return metricBounds{1000 * low.Seconds(), 1000 * high.Seconds()}
}

// fewestFailures is the number of consecutive failed operations that proves an outage. On a bad network, a working
// store fails up to half of its operations. Fifteen reads or fifteen writes then fail in a row once in 30,000 times.
const fewestFailures = 30

func (h savedHistory) invokedBetween(from, to time.Duration) (n int) {
	for _, op := range h.operations {
		if from <= op.Invoke && op.Invoke < to {
			n++
		}
	}
	return n
}

// minDowntime returns the total and the longest time without a successful operation. It subtracts a deadline from
// each gap, because clients notice the start and the end of an outage late.
func (h savedHistory) minDowntime() (total, longest time.Duration) {
	times := []time.Duration{h.start, historyDuration}
	for _, op := range h.operations {
		if op.Outcome == "ok" {
			times = append(times, *op.Return)
		}
	}
	slices.Sort(times)
	for i := range times[1:] {
		from := times[i]
		to := times[i+1] - h.deadline
		if h.invokedBetween(from, to) < fewestFailures {
			continue
		}
		down := to - from
		total += down
		longest = max(longest, down)
	}
	return total, longest
}
