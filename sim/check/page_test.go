package check

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// drawnOp is an operation on porcupine's page, in the page's own time units.
type drawnOp struct {
	ClientId                        int
	Start, End                      int
	Tag, OriginalStart, OriginalEnd string
	Description, Details, Metadata  string
}

// drawn returns the operations and annotations on a counterexample's page.
func drawn(t *testing.T, w *Witness) (ops, notes []drawnOp) {
	t.Helper()
	var page bytes.Buffer
	require.NoError(t, w.WriteHTML(&page))
	data := regexp.MustCompile(`(?m)^\s*const data = (.*)$`).FindStringSubmatch(page.String())
	require.Len(t, data, 2)
	var doc struct {
		Partitions  []struct{ History []drawnOp }
		Annotations []drawnOp
	}
	require.NoError(t, json.Unmarshal([]byte(data[1]), &doc))
	for _, p := range doc.Partitions {
		ops = append(ops, p.History...)
	}
	return ops, doc.Annotations
}

// requireApart requires that operations in the same row neither overlap nor touch, since the page would draw them on
// top of each other.
func requireApart(t *testing.T, ops []drawnOp) {
	t.Helper()
	for i, a := range ops {
		for _, b := range ops[:i] {
			if a.ClientId == b.ClientId && a.Tag == b.Tag {
				require.True(t, a.End < b.Start || b.End < a.Start, "%+v\n%+v", a, b)
			}
		}
	}
}

// A request sent at the instant of the same client's response stays in that client's row. Operations that follow an
// unanswered one go in a new row.
func TestRowsOfPorcupinesPage(t *testing.T) {
	put := func(id, client int, value string, from, to sim.Time) Operation {
		o := Operation{ID: id, Client: client, Op: Op{Kind: Put, Key: "x", Value: value}, Outcome: OK, Invoke: from, Return: to}
		if to == sim.Never {
			o.Outcome = Unknown
		}
		return o
	}
	ops, _ := drawn(t, &Witness{Ops: History{put(0, 7, "a", 10, 20), put(1, 7, "<b>", 20, sim.Never), put(2, 9, "c", 25, 70), put(3, 7, "d", 30, 40)}})
	requireApart(t, ops)
	rows := map[string]int{}
	for _, o := range ops {
		rows[o.Description] = o.ClientId
		require.NotContains(t, o.Metadata, "<b>", "what clients wrote is no HTML")
	}
	require.Equal(t, map[string]int{`c7 put x = "a"`: 0, `c7 put x = "<b>": ?`: 0, `c9 put x = "c"`: 1, `c7 put x = "d"`: 2}, rows)
	require.Equal(t, []string{"10", "20", "21", "71"}, []string{ops[0].OriginalStart, ops[0].OriginalEnd, ops[1].OriginalStart, ops[1].OriginalEnd}, "times are its own, or next to them")
}

func TestNoRowOfPorcupinesPageOverlaps(t *testing.T) {
	for seed := range uint64(100) {
		h := shape{ops: 12, clients: 3, keys: 1 + int(seed%2), kinds: mixes[seed%uint64(len(mixes))], unknown: 4, tick: 3}.random(rand.New(rand.NewPCG(seed, 9)))
		ops, _ := drawn(t, &Witness{Ops: h})
		requireApart(t, ops)
	}
}

// For a queue, the page shows the operations without checking them.
func TestPorcupinesPageOfAQueue(t *testing.T) {
	r, err := ReadRecording(strings.NewReader("client,op,value,result,start,end\n1,enqueue,a,,1,2\n1,enqueue,b,,2,3\n2,dequeue,,b,4,5\n"))
	require.NoError(t, err)
	j, err := r.Judge(Question{})
	require.NoError(t, err)
	require.Equal(t, Violated, j.Reports[0].Verdict)
	ops, notes := drawn(t, j.Reports[0].Witness)
	require.Empty(t, ops)
	require.Len(t, notes, 3)
	requireApart(t, notes)
	require.Equal(t, "dequeue: b", notes[2].Description)
	require.Equal(t, "c2", notes[2].Tag)
}
