package workload

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"lightcone/internal/input/sheet"
	"lightcone/sim"
)

// Request is one request in a recorded trace.
type Request struct {
	At         time.Duration // since the start of the run
	Client     string        // empty if not recorded
	Kind       Kind
	Key, Value string // empty if not recorded
	drawn      bool   // the trace does not give the Kind, so it is sampled
}

// Named reports whether the trace gives the request's operation.
func (r Request) Named() bool { return !r.drawn }

// Limits on a request trace.
const (
	maxRequests = 1 << 20
	maxProblems = 20
)

// kinds maps common operation names, including HTTP methods, to kinds.
var kinds = map[string]Kind{
	"get": Get, "read": Get, "r": Get, "select": Get, "head": Get, "lookup": Get, "query": Get,
	"put": Put, "write": Put, "w": Put, "set": Put, "post": Put, "insert": Put, "update": Put, "upsert": Put,
	"append": Append, "patch": Append, "cas": CompareAndSwap, "delete": Delete, "del": Delete, "remove": Delete,
}

var timeNames = []string{"timestamp", "at", "ts", "date", "datetime", "start", "arrival", "@timestamp"}

var requestColumns = []sheet.Column{
	{Name: "time", Also: timeNames},
	{Name: "operation", Also: []string{"op", "kind", "method", "type", "command", "verb", "request"}, Optional: true},
	{Name: "key", Also: []string{"path", "url", "uri", "object", "item", "id"}, Optional: true},
	{Name: "value", Also: []string{"val", "data", "body"}, Optional: true},
	{Name: "client", Also: []string{"user", "process", "session", "source"}, Optional: true},
}

// ReadRequests reads a request trace in any format that package sheet reads. The trace needs a time column, and may
// have operation, key, value and client columns. Rows may be in any order. Times are written as in a failure log. zero
// is the date and time at which the run starts, and earlier requests are ignored. The error joins a *sheet.Problem for
// each invalid row, up to twenty.
//
// Each row is one request, so a load curve, whose rows hold a rate or a count, is rejected (see [Classify]).
// Unknown columns are rejected too, unless the table is clearly a request log, such as a web server log with status and
// bytes columns.
func ReadRequests(text string, zero Zero) ([]Request, error) {
	t, err := sheet.Read(text, requestColumns...)
	if err != nil {
		return nil, err
	}
	if len(t.Rows) > maxRequests {
		return nil, t.Rows[maxRequests].Cells[0].Wrong(fmt.Sprintf("more than %d requests", maxRequests), "at most that many")
	}
	requests := make([]Request, 0, len(t.Rows))
	errs := checkColumns(t)
	for _, row := range t.Rows {
		if len(errs) >= maxProblems {
			break
		}
		r, wrong := request(t, row, zero)
		if wrong != nil {
			errs = append(errs, wrong)
		} else if r.At >= 0 {
			requests = append(requests, r)
		}
	}
	sort.SliceStable(requests, func(i, j int) bool { return requests[i].At < requests[j].At })
	return requests, errors.Join(errs...)
}

func request(t *sheet.Table, row sheet.Row, zero sheet.Zero) (Request, *sheet.Problem) {
	if row.Wrong != nil {
		return Request{}, row.Wrong
	}
	at, wrong := t.When(row, 0, zero)
	if wrong != nil {
		return Request{}, wrong
	}
	if at < 0 && !zero.Known {
		return Request{}, row.Cells[0].Wrong(fmt.Sprintf("%q", row.Cells[0].Text), "a time since the start, such as 1.5s, or 90.5 in seconds")
	}
	r := Request{At: at, Key: row.Cells[2].Text, Value: row.Cells[3].Text, Client: row.Cells[4].Text}
	name := row.Cells[1]
	kind, known := kinds[strings.ToLower(name.Text)]
	r.Kind, r.drawn = kind, name.Text == ""
	if !known && !r.drawn {
		return r, name.Wrong(fmt.Sprintf("%.60q", name.Text), "an operation: get, put, append, cas or delete")
	}
	return r, nil
}

// Replay is an open-loop workload that sends recorded requests at their recorded times. A missing key or operation is
// sampled from Keys or Mix.
type Replay struct {
	Requests []Request // in time order
	Keys     Keys
	Mix      Mix
}

// Next returns request n, counting from 0, or false if there are no more. It takes exactly one draw from r, and derives
// all other randomness from that.
func (p Replay) Next(n uint64, r *sim.Rand) (ask Ask, ok bool) {
	if n >= uint64(len(p.Requests)) {
		return Ask{}, false
	}
	q, before := p.Requests[n], time.Duration(0)
	if n > 0 {
		before = p.Requests[n-1].At
	}
	name := r.Uint64()
	ask = Ask{Wait: q.At - before, Open: true, Kind: q.Kind, Key: q.Key, Value: q.Value}
	if q.drawn {
		draws := sim.NewRand(name, forKind)
		ask.Kind = p.Mix.draw(&draws)
	}
	if q.Key == "" {
		draws := sim.NewRand(name, forKey)
		ask.Key = KeyName(p.Keys.Draw(&draws))
	}
	return ask, true
}

// From returns the index of the first request at or after a time, and the time of the request before it. A client uses
// it to resume after a restart.
func (p Replay) From(at time.Duration) (n uint64, before time.Duration) {
	i, _ := slices.BinarySearchFunc(p.Requests, at, func(q Request, at time.Duration) int { return cmp.Compare(q.At, at) })
	if i > 0 {
		before = p.Requests[i-1].At
	}
	return uint64(i), before
}

// Validate reports every problem with Keys and Mix.
func (p Replay) Validate() error { return Workload{Keys: p.Keys, Mix: p.Mix}.Validate() }

// Zero says which moment of a log is the start of the run.
type Zero = sheet.Zero
