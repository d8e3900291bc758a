package command

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// This test recomputes the quantity of a goal from history.jsonl. It shares no code with the metrics.

// savedOperation is a line of a history, with its times in seconds.
type savedOperation struct {
	Op, Key, Value, Got, Outcome string
	Invoke                       float64
	Return                       *float64

	end float64 // the time of the response, or else that at which the client gave up
}

type savedHistory []savedOperation

// historySeconds is the duration of the runs, and measuredFrom is a time at which every store has come up.
const (
	historySeconds = 20
	measuredFrom   = 3
)

func readSavedHistory(t *testing.T, folder string, deadline float64) (h savedHistory) {
	data, err := os.ReadFile(filepath.Join(folder, "history.jsonl"))
	require.NoError(t, err)
	for _, line := range strings.Split(strings.TrimSpace(string(data)), "\n")[1:] {
		var op savedOperation
		require.NoError(t, json.Unmarshal([]byte(line), &op))
		op.Invoke /= 1e9
		op.end = min(op.Invoke+deadline, historySeconds)
		if op.Return != nil {
			op.end = *op.Return / 1e9
		}
		if op.Invoke >= measuredFrom {
			h = append(h, op)
		}
	}
	return h
}

func (h savedHistory) successes(kind string) savedHistory {
	return slices.DeleteFunc(slices.Clone(h), func(op savedOperation) bool { return op.Op != kind || op.Outcome != "ok" })
}

// longestWait steps through the run by milliseconds. It leaves out unanswered operations, which a refusal may have ended early.
func (h savedHistory) longestWait(kind string) (seconds float64) {
	const steps = historySeconds * 1000
	var isWaiting, hasSuccess [steps + 1]bool
	for _, op := range h.successes(kind) {
		for step := int(op.Invoke*1000) + 1; step < int(op.end*1000); step++ {
			isWaiting[step] = true
		}
		hasSuccess[int(op.end*1000)] = true
	}
	inARow := 0
	for step := range steps {
		inARow++
		if hasSuccess[step] || !isWaiting[step] {
			inARow = 0
		}
		seconds = max(seconds, float64(inARow)/1000)
	}
	return seconds
}

// missedBy returns the acknowledged writes that a read should have seen, and that began after the write which it saw had ended.
func (h savedHistory) missedBy(read savedOperation) (missed savedHistory) {
	seen := slices.IndexFunc(h, func(op savedOperation) bool { return op.Op == "put" && op.Value == read.Got })
	if seen < 0 || h[seen].Outcome != "ok" {
		return nil
	}
	for _, w := range h {
		if w.Op == "put" && w.Outcome == "ok" && w.Key == read.Key && h[seen].end < w.Invoke && w.end < read.Invoke {
			missed = append(missed, w)
		}
	}
	return missed
}

// lostWrites returns the times of the acknowledged writes that the primary's reads miss, or else the last read of their key.
func (h savedHistory) lostWrites(readsAtPrimary bool) (times []float64) {
	reads := h.successes("get")
	for i, read := range reads {
		isLast := !slices.ContainsFunc(reads[i+1:], func(later savedOperation) bool { return later.Key == read.Key })
		for _, w := range h.missedBy(read) {
			if readsAtPrimary || isLast && read.Invoke > w.end+5 {
				times = append(times, w.end)
			}
		}
	}
	return times
}

func (h savedHistory) latencies() (ms []float64) {
	for _, op := range h {
		if op.Outcome == "ok" {
			ms = append(ms, 1000*(op.end-op.Invoke))
		}
	}
	return ms
}

// recomputed returns a lower bound on the quantity of a goal, in the unit of its bounds below.
func recomputed(name string, runs []savedHistory, readsAtPrimary bool) (value float64) {
	var pooled []float64
	reads, stale := 0, 0
	for _, h := range runs {
		pooled = append(pooled, h.latencies()...)
		switch name {
		case "rto":
			value = max(value, h.longestWait("get"), h.longestWait("put"))
		case "lost_writes":
			value += float64(len(h.lostWrites(readsAtPrimary)))
		case "rpo":
			if times := h.lostWrites(readsAtPrimary); times != nil {
				value = max(value, slices.Max(times)-slices.Min(times))
			}
		case "stale_reads":
			for _, read := range h.successes("get") {
				reads++
				stale += min(len(h.missedBy(read)), 1)
			}
			value = float64(stale) / float64(reads)
		}
	}
	slices.Sort(pooled)
	if below, ok := map[string]float64{"latency_p50": 0.45, "latency_p99": 0.98, "latency_max": 1}[name]; ok { // with room for the warm-up
		return pooled[int(math.Ceil(below*float64(len(pooled))))-1]
	}
	return value
}

var boundsToRecompute = []struct {
	name, unit string
	bounds     []float64
}{
	{"rto", "s", []float64{0.5, 1, 2, 4, 8}},
	{"rto", "s", []float64{1, 2, 3}},
	{"rpo", "s", []float64{0, 0.1, 1, 5}},
	{"lost_writes", "", []float64{0}},
	{"stale_reads", "", []float64{0, 0.01, 0.2}},
	{"latency_p50", "ms", []float64{12, 25, 100}},
	{"latency_p99", "ms", []float64{50, 500, 5000}},
	{"latency_max", "ms", []float64{300, 600, 1200, 2400, 4800}},
}

func TestMetGoalsHoldInTheHistory(t *testing.T) {
	long.Only(t, "each draw is a sweep and its runs")
	draws := tier.Size(0, 4, 300)
	var met atomic.Int64
	t.Cleanup(func() {
		t.Logf("%d of %d goals were met", met.Load(), draws)
		if tier.IsFull() {
			require.Greater(t, int(met.Load()), draws/4)
		}
	})
	for draw := range draws {
		t.Run(strconv.Itoa(draw), func(t *testing.T) {
			t.Parallel()
			if recomputeGoal(t, rand.New(rand.NewPCG(uint64(draw+tier.Offset()), 3))) {
				met.Add(1)
			}
		})
	}
}

// recomputeGoal draws a question, and reports whether its goal is met.
func recomputeGoal(t *testing.T, r *rand.Rand) bool {
	const seeds = 5
	q := newGoalQuestion(r, oneOf(r, soundStores...))
	q.faults = []string{q.randomFault(r, 5, 8)}
	if strings.HasPrefix(q.faults[0], "partition:") { // the clients of a site that is cut off would not count
		q.clients = q.clients[:1]
	}
	timeout := oneOf(r, 0.5, 1, 3)
	deadline := timeout * oneOf(r, 2.0, 3.0)
	q.more = []string{
		"--set", fmt.Sprintf("clients.timeout=%vs", timeout),
		"--set", fmt.Sprintf("clients.deadline=%vs", deadline),
		"--duration", fmt.Sprint(historySeconds, "s"),
	}
	quantity := oneOf(r, boundsToRecompute...)
	bound := oneOf(r, quantity.bounds...)
	goal := fmt.Sprintf("%s<=%v%s", quantity.name, bound, quantity.unit)
	sweep := slices.Concat([]string{"sweep"}, q.setup(), []string{"--goal", goal, "--seeds", strconv.Itoa(seeds)})
	if !askForGoal(t, sweep).isMet() {
		return false
	}
	var runs []savedHistory
	for seed := range seeds {
		run := slices.Concat([]string{"run"}, q.setup(), []string{"--seed", strconv.Itoa(seed + 1), "--data-only"})
		runs = append(runs, readSavedHistory(t, askForGoal(t, run).folder, deadline))
	}
	if got := recomputed(quantity.name, runs, q.store == asyncBackup); got > bound {
		t.Errorf("met, but the histories have %v: %q", got, sweep)
	}
	return true
}
