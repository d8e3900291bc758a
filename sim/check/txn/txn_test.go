package txn_test

import (
	"encoding/xml"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/svg/hostile"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/check/txn"
)

// history parses transactions that run one after the other, separated by "|". In "a x 1, r y 1 2", a appends, w writes
// and r reads. The prefix "fail" or "info" sets the outcome, "same" uses the previous process, and "early"
// begins at time 0.
func history(text string) (h jepsen.History, lists bool) {
	lists = !strings.Contains(text, "w ")
	for i, t := range strings.Split(text, "|") {
		op := jepsen.Op{Index: i, Process: i, F: "txn", Outcome: check.OK, Invoke: sim.Time(2 * i), Return: sim.Time(2*i + 1)}
		var micro []any
		for m := range strings.SplitSeq(t, ",") {
			f := strings.Fields(m)
			switch f[0] {
			case "fail":
				op.Outcome, f = check.Failed, f[1:]
			case "info":
				op.Outcome, op.Return, f = check.Unknown, sim.Never, f[1:]
			case "early":
				op.Invoke, f = 0, f[1:]
			case "same":
				op.Process, f = h[i-1].Process, f[1:]
			}
			var values []any
			var value any
			for _, s := range f[2:] {
				value, _ = strconv.ParseInt(s, 10, 64)
				values = append(values, value)
			}
			if f[0] == "r" && lists {
				value = values
			}
			micro = append(micro, []any{strings.Replace(f[0], "a", "append", 1), f[1], value})
		}
		op.Value, op.Result = micro, micro
		h = append(h, op)
	}
	return h, lists
}

func checkText(text string, models ...txn.Model) jepsen.Report {
	h, lists := history(text)
	return checker(lists)(h, txn.Options{Models: models})
}

// Each anomaly is found under a model that forbids it, and is allowed by a weaker one (Adya's thesis, chapters 3 and 4).
func TestAnomalies(t *testing.T) {
	const ru, rc, si, ser = txn.ReadUncommitted, txn.ReadCommitted, txn.SnapshotIsolation, txn.Serializable
	for _, c := range []struct {
		name, history    string
		forbids, permits txn.Model
	}{
		{"garbage-read", "a x 1 | r x 1 2", ru, ""},
		{"garbage-read", "w x 1 | r x 2 | r x 3", ru, ""},
		{"garbage-read", "w x 1 | r x 2 | r x", ru, ""},
		{"duplicate-elements", "a x 1 | r x 1 1", ru, ""},
		{"G0", "a x 1, a y 1 | a x 2, a y 2 | r x 1 2, r y 2 1", ru, ""},
		{"G1a", "fail a x 1 | r x 1", rc, ru},
		{"G1a", "fail w x 1 | r x 1", rc, ru},
		{"dirty-update", "fail a x 1 | a x 2 | r x 1 2", rc, ru},
		{"G1b", "a x 1, a x 2 | r x 1", rc, ru},
		{"G1b", "w x 1, w x 2 | r x 1", rc, ru},
		{"G1c", "w x 1, r y 1 | w y 1, r x 1", rc, ru},
		{"future-read", "r x 1, a x 1", rc, ru},
		{"incompatible-order", "a x 1 | a x 2 | r x 1 2 | r x 2 1", rc, ""},
		{"internal", "a x 1, r x", txn.ReadAtomic, rc},
		{"fractured-read", "w x 1, w y 1 | r x 1, r y", txn.ReadAtomic, rc},
		{"fractured-read", "a x 1, a y 1 | r x 1, r y", "monotonic-atomic-view", rc},
		{"fractured-read", "a x 1, a y 1 | r y, r x 1", txn.ReadAtomic, "monotonic-atomic-view"},
		{"fractured-read", crossed, txn.ReadAtomic, "monotonic-atomic-view"},
		{"causality-violation", "w x 1 | r x 1, w y 1 | r y 1, r x", "causal-cerone", "update-atomic"},
		{"G-cursor", "r x, a x 2 | a x 1 | r x 1 2", "cursor-stability", "prefix"},
		{"concurrent-update", "a x 1, a y 1 | r y, a x 2 | r x 1 2", "update-atomic", "prefix"},
		{"G-nonadjacent", "a x 1 | a y 1 | r x 1, r y | r y 1, r x", "prefix", "causal-cerone"},
		{"G2-item", "r x, a y 1 | r y, a x 1", "update-serializable", "forward-consistent-view"},
		{"G-single", "a x 1, a y 1 | r x 1, r y", "update-serializable", rc},
		{"lost-update", "r x, w x 1 | r x, w x 2", "cursor-stability", txn.ReadAtomic},
		{"G-single", "a x 1, a y 1 | r x 1, r y", "consistent-view", "cursor-stability"},
		{"G-nonadjacent", "a x 1 | a y 1 | r x 1, r y | r y 1, r x", si, "parallel-snapshot-isolation"},
		{"G2-item", "r x, a y 1 | r y, a x 1", txn.RepeatableRead, si},
		{"no-version-order", "a x 1, a y 1, r z | a x 2, a z 1, r y", si, "cursor-stability"},
		{"no-version-order", "w x 1, w y 1 | w x 2, w y 2 | r x 1, r y 2", "consistent-view", rc},
		{"no-version-order", "w x 1, w y 1 | w x 2, w y 2 | r x 1, r y 2", ser, rc},
		{"G0-process", "a x 1 | same a x 2 | r x 2 1", "strong-session-read-uncommitted", ser},
		{"G0-realtime", "a x 1 | a x 2 | r x 2 1", "strong-read-uncommitted", "strong-session-serializable"},
		{"G1c-process", "r x 1 | same a x 1", "strong-session-read-committed", ser},
		{"G1c-realtime", "r x 1 | a x 1", "strong-read-committed", "strong-session-serializable"},
		{"G-single-process", "a x 1 | same r x", "strong-session-snapshot-isolation", ser},
		{"G-single-process", "w x 1 | same w x 2 | same r x 1", "strong-session-serializable", ser},
		{"G-single-realtime", "w x 1 | w x 2 | r x 1", "strong-snapshot-isolation", "strong-session-serializable"},
		{"G-nonadjacent-process", "a x 1 | same r y | a y 1 | same r x", "strong-session-snapshot-isolation", ser},
		{"G2-item-process", "a x 1 | same r y | r x, a y 1", "strong-session-serializable", "strong-session-snapshot-isolation"},
		{"G2-item-realtime", "a x 1 | r y | early r x, a y 1", txn.StrictSerializable, "strong-session-serializable"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := checkText(c.history, c.forbids)
			require.Equal(t, check.Violated, r.Verdict)
			require.Regexp(t, "(?m)^"+c.name+"[: ]", r.Explanation)
			require.Equal(t, r, checkText(c.history, c.forbids))
			require.Equal(t, check.Violated, checkText(c.history).Verdict)
			if c.permits != "" {
				require.Equal(t, check.Holds, checkText(c.history, c.permits).Verdict)
			}
		})
	}
}

// Each history either violates its model or may do so, in a way that the checker cannot see.
func TestPartlyCheckedModelsAreUndecided(t *testing.T) {
	for _, c := range []struct {
		model         txn.Model
		history, says string
	}{
		{txn.ReadUncommitted, "a x 1 | a x 2 | r x 1 2 | r x 2 1", "fit no single order"},
		{"monotonic-view", "w x 1 | r x 1, w y 1 | r y 1, r x", "G-monotonic"},
		{"monotonic-snapshot-read", "w x 1 | r x 1, w y 1 | r y 1, r x", "G-MSR"},
		{"forward-consistent-view", "a x 1 | a y 1 | r x 1, r y | r y 1, r x", "G-SIb"},
		{"update-serializable", "r x, r y, a x 1 | a y 1 | r x, r y 1", "G-update"},
		{"read-your-writes", "a x 1 | same r x", "single operations"},
	} {
		r := checkText(c.history, c.model)
		require.Equal(t, check.Undecided, r.Verdict, c.model)
		require.Contains(t, r.Detail, c.says)
		require.Equal(t, check.Holds, checkText("a x 1 | r x 1", c.model).Verdict, c.model)
	}
}

func TestRealTimeNeedsInvocations(t *testing.T) {
	for text, want := range map[string]check.Verdict{"a x 1 | r x 1": check.Holds, "a x 1 | r x": check.Undecided} {
		h, _ := history(text)
		for i := range h {
			h[i].Invoke = 0
			h[i].Return = 0
			h[i].Uninvoked = true
		}
		require.Equal(t, want, txn.ListAppend(h, txn.Options{}).Verdict)
		require.Equal(t, check.Holds, txn.ListAppend(h, txn.Options{Models: []txn.Model{txn.Serializable}}).Verdict)
	}
}

func TestSeveralModelsGetTheWorstVerdict(t *testing.T) {
	r := checkText("r x, a y 1 | r y, a x 1", txn.ReadCommitted, txn.Serializable, "sequential")
	require.Equal(t, check.Violated, r.Verdict)
	require.Contains(t, r.Detail, "read-committed ok, serializable violated, sequential undecided: G2-item")
	require.Equal(t, check.Undecided, checkText("r x, a y 1 | r y, a x 1", "sequential", txn.ReadCommitted).Verdict)
}

func TestWritesFollowReads(t *testing.T) {
	h, _ := history("r x 2, w x 1 | r x 1, w x 2")
	o := txn.Options{Models: []txn.Model{txn.ReadUncommitted}}
	require.Equal(t, check.Holds, txn.Register(h, o).Verdict)
	o.WritesFollowReads = true
	require.Contains(t, txn.Register(h, o).Detail, "G0")
}

func TestReportsTheShortestCycle(t *testing.T) {
	r := checkText("w a 1, r c 1 | w b 1, r a 1 | w c 1, r b 1, r d 1 | w d 1, r c 1", txn.ReadCommitted)
	require.Contains(t, r.Explanation, "a cycle of 2 transactions.\n  T2 ")
}

// Many readers of a state and many unobserved writers are connected through junctions.
func TestManyReadersAndWriters(t *testing.T) {
	var text string
	for i := range 20 {
		text += fmt.Sprintf("r x | a x %d, a y%[1]d 1 | ", i)
	}
	require.Equal(t, check.Holds, checkText(text+"r x, a x 20", txn.Serializable).Verdict)
	for i := range 20 {
		for _, text := range []string{fmt.Sprintf("%sr x, r y%d 1, a x 20", text, i), fmt.Sprintf("r x, r y%d 1, a x 20 | %sr z", i, text)} {
			require.Contains(t, checkText(text, "consistent-view").Detail, fmt.Sprintf("'s append of %d", i))
		}
	}
}

func TestUnknownOutcomes(t *testing.T) {
	require.Equal(t, check.Holds, checkText("info a x 1 | same r x | r x 1").Verdict)
	require.Equal(t, check.Violated, checkText("info a x 1 | r x 1 | r x").Verdict)
	require.Equal(t, check.Holds, checkText("info a x 1, a y 1 | a x 2, a y 2 | r x 1 2, r y 2 1", txn.ReadUncommitted).Verdict)
	require.Equal(t, check.Undecided, checkText("info a x 1").Verdict)
}

func TestMalformedHistoriesAreUndecided(t *testing.T) {
	for _, bad := range []any{int64(1), "x", map[string]any{}, []any{nil}, []any{[]any{"r"}}, []any{[]any{[]any{}, nil, nil}}, []any{[]any{"r", []any{}, 1.5}}} {
		for _, text := range []string{"a x 1 | r x 1", "w x 1 | r x 1"} {
			h, lists := history(text)
			h[0].Result = bad
			require.Equal(t, check.Undecided, checker(lists)(h, txn.Options{}).Verdict, bad)
			h[0].Value = []any{bad}
			require.Equal(t, check.Undecided, checker(lists)(h, txn.Options{}).Verdict, bad)
		}
	}
	require.Contains(t, checkText("a x 1 | a x 1 | r x 1 1").Detail, "want unique values")
}

func TestDiagramKeepsTextAsText(t *testing.T) {
	var diagram struct {
		Text []string `xml:"text"`
	}
	require.NoError(t, xml.Unmarshal(checkText("a <b>&\x01 1 | r <b>&\x01").SVG, &diagram))
	require.Contains(t, diagram.Text, `append "<b>&\x01" 1`)
	require.NoError(t, hostile.Check(checkText("a "+hostile.Name+" 1 | r "+hostile.Name).SVG))
}

func TestParseModel(t *testing.T) {
	for _, m := range txn.Models() {
		got, err := txn.ParseModel(":" + strings.ToUpper(string(m)))
		require.NoError(t, err)
		require.Equal(t, m, got)
	}
	_, err := txn.ParseModel("serialisable")
	require.ErrorContains(t, err, `did you mean "serializable"?`)
	_, err = txn.ParseModel("")
	require.ErrorContains(t, err, "want one of read-uncommitted, ")
}

// largeHistory runs n transactions, up to ten at a time, on ten keys that are replaced as they fill up. If stale is set, half
// of the reads miss recent writes.
func largeHistory(n int, lists, stale bool) (h jepsen.History) {
	r := rand.New(rand.NewPCG(1, 2))
	var next int64
	s := store{}
	for i := range n {
		op := jepsen.Op{Index: i, Process: i % 10, F: "txn", Outcome: check.OK, Invoke: sim.Time(i - r.IntN(5)), Return: sim.Time(i + r.IntN(5))}
		micro := request(r, lists, func() int64 { return int64(i/25) + r.Int64N(10) }, &next)
		var result []any
		for _, e := range micro {
			m := e.([]any)
			if values := s[m[1]]; m[0] != "r" {
				s[m[1]] = append(values, m[2])
			} else {
				if stale && r.IntN(2) == 0 {
					values = values[:r.IntN(len(values)+1)]
				}
				m = []any{"r", m[1], store{m[1]: values}.read(m[1], lists)}
			}
			result = append(result, m)
		}
		op.Value, op.Result = micro, result
		h = append(h, op)
	}
	slices.SortStableFunc(h, func(a, b jepsen.Op) int { return int(a.Invoke - b.Invoke) })
	return h
}

// instantaneous makes each transaction return when it began. The history stays serializable, but not in real time.
func instantaneous(h jepsen.History) {
	for i := range h {
		h[i].Return = h[i].Invoke
	}
}

func BenchmarkCheck(b *testing.B) {
	for _, lists := range []bool{true, false} {
		for _, c := range []struct {
			model   txn.Model
			history string
		}{
			{txn.StrictSerializable, "stale"}, {txn.StrictSerializable, "valid"},
			{txn.Serializable, "valid"}, {txn.Serializable, "reordered"},
			{txn.SnapshotIsolation, "valid"}, {txn.SnapshotIsolation, "reordered"},
		} {
			for _, n := range []int{10_000, 100_000} {
				b.Run(fmt.Sprintf("lists=%v/%s/%s/%d", lists, c.model, c.history, n), func(b *testing.B) {
					h := largeHistory(n, lists, c.history == "stale")
					if c.history == "reordered" {
						instantaneous(h)
					}
					b.ReportAllocs()
					for b.Loop() {
						r := checker(lists)(h, txn.Options{Models: []txn.Model{c.model}})
						require.Equal(b, c.history == "stale", r.Verdict == check.Violated)
						require.NotContains(b, r.Detail, "budget")
					}
					b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*n), "ns/txn")
				})
			}
		}
	}
}
