package document

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/sheet"
	"lightcone/models/fault"
	"lightcone/sim"
)

// Complaint is a problem with a scalar.
type Complaint struct {
	offset int    // the byte offset of the problem; -1 for the whole scalar
	got    string // "" means the value itself
	want   string
	item   *Value     // the item of a list that has the problem; nil for a scalar
	next   *Complaint // the next problem with the same scalar
}

// Wrong returns a Complaint about a whole scalar.
func Wrong(got, want string) *Complaint { return &Complaint{offset: -1, got: got, want: want} }

// scalar is implemented by types that are written as a single string or number with their own syntax.
type scalar interface {
	// Set parses v. A non-nil Complaint says what was expected.
	Set(v *Value) *Complaint
}

// Duration is a span of time, written with its unit: 150ms.
type Duration time.Duration

const wantDuration = "a duration with a unit (" + amount.Units + "), such as 150ms"

// FigurePattern is the schema pattern for a number without its unit, and spansPattern for a duration. The latter
// accepts any word of three or more letters as a unit, such as minutes.
const (
	FigurePattern = `([0-9][0-9_]*(\.[0-9_]*)?|\.[0-9]+)([eE][+-]?[0-9]+)?`
	spansPattern  = `(` + FigurePattern + ` *([NnUuMmµμ]?[Ss]|[MmHhDdWwYy]|[Hh][Rr]|[A-Za-z]{3,12}) *)+$`
)

// JSONSchema returns the schema of the type's text form.
func (Duration) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Pattern: `^ *\+?(0$|` + spansPattern + `)`, Description: "a duration with its unit: 150ms, 10min, 1.5 hours, 7d",
		Examples: []any{"150ms", "10min", "1m30s", "7d"}}
}

// Set reads a duration of at least 0.
func (d *Duration) Set(v *Value) *Complaint {
	got, c := parseDuration(v)
	if c == nil && got < 0 {
		return Wrong("", "a duration of at least 0s")
	}
	*d = Duration(got)
	return c
}

func parseDuration(v *Value) (time.Duration, *Complaint) {
	v.completeZero("s")
	if v.Shape == Number {
		return 0, Wrong(v.String()+", a number without a unit", wantDuration)
	}
	if v.Shape != Text {
		return 0, Wrong("", wantDuration)
	}
	d, err := amount.Duration(v.Raw)
	var e *amount.Error
	switch comma := amount.Comma(strings.TrimRight(v.Raw, " abcdefghijklmnopqrstuvwxyz")); {
	case err == nil:
		if plain, err := amount.PlainDuration(v.Raw); err == nil {
			v.respell(Text, plain)
		}
		return d, nil
	case comma != "":
		return 0, Wrong("", "a duration"+comma)
	case errors.As(err, &e) && hasDurationSyntax(v.Raw): // so it is too long
		return 0, Wrong("", e.Want)
	case errors.As(err, &e) && e.Offset > 0:
		return 0, &Complaint{offset: e.Offset, want: wantDuration}
	}
	return 0, Wrong("", wantDuration)
}

var digitRuns = regexp.MustCompile(`[0-9]+`)

// hasDurationSyntax reports whether a text would be a duration with smaller numbers.
func hasDurationSyntax(text string) bool {
	_, err := amount.Duration(digitRuns.ReplaceAllString(text, "1"))
	return err == nil
}

// SignedDuration is a Duration that may be negative, such as a clock step.
type SignedDuration time.Duration

// JSONSchema returns the schema of the type's text form.
func (SignedDuration) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Pattern: `^ *[+-]?(0$|` + spansPattern + `)`, Description: "a duration with its unit, negative for backward: -2s",
		Examples: []any{"500ms", "-2s"}}
}

// Set reads a duration, which may be negative.
func (d *SignedDuration) Set(v *Value) *Complaint {
	got, c := parseDuration(v)
	*d = SignedDuration(got)
	return c
}

// Probability is a number in [0, 1].
type Probability float64

// JSONSchema returns the schema of a probability.
func (Probability) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "number", Minimum: "0", Maximum: "1", Description: "a probability in [0, 1], or in percent: 0.05 or 5%"}
}

// Set reads a number in [0, 1].
func (p *Probability) Set(v *Value) *Complaint {
	const want = "a probability from 0 to 1"
	if v.Numeric(false) != nil {
		return Wrong("", want+amount.Comma(v.Raw))
	}
	if v.Shape != Number {
		return Wrong("", want+", such as 0.05 or 5%")
	}
	f := v.float()
	if !(f >= 0 && f <= 1) {
		return Wrong("", want)
	}
	*p = Probability(f)
	return nil
}

// float returns the number as a float64.
func (v *Value) float() float64 {
	switch n := v.numeral().(type) {
	case int64:
		return float64(n)
	case uint64:
		return float64(n)
	case float64:
		return n
	}
	return 0
}

// Rate is a bandwidth in bits per second, written with its unit: 10Mbit/s.
type Rate float64

const wantRate = "a rate with a unit (bit/s, kbit/s, Mbit/s, Gbit/s, B/s, kB/s, MB/s or GB/s), such as 10Mbit/s"

// JSONSchema returns the schema of the type's text form.
func (Rate) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Pattern: `^ *` + FigurePattern + ` *([kKMG]?(bit|b)(/s|ps)|[kKMG]?B/s) *$`, Description: "a bandwidth with its unit: 10Mbit/s",
		Examples: []any{"10Mbit/s", "1GB/s"}}
}

var rateUnits = []struct {
	name string
	bits float64
}{
	{"kbit/s", 1e3}, {"Mbit/s", 1e6}, {"Gbit/s", 1e9}, {"bit/s", 1},
	{"kB/s", 8e3}, {"MB/s", 8e6}, {"GB/s", 8e9}, {"B/s", 8},
}

// Set reads a bit rate.
func (r *Rate) Set(v *Value) *Complaint {
	v.completeZero("bit/s")
	if v.Shape == Number {
		return Wrong(v.String()+", a number without a unit", wantRate)
	}
	figure, unit, ok := amount.Split(v.Raw)
	if !ok || v.Shape != Text {
		return Wrong("", wantRate)
	}
	if bits, found := strings.CutSuffix(strings.TrimSuffix(strings.TrimSuffix(unit, "/s"), "ps"), "b"); found {
		unit = bits + "bit/s" // 10Mb/s, 10Mbps
	}
	unit = strings.Replace(strings.Replace(unit, "K", "k", 1), "bitps", "bit/s", 1)
	for _, u := range rateUnits {
		if u.name != unit {
			continue
		}
		f, err := strconv.ParseFloat(figure, 64)
		f = float64(f * u.bits)
		if err != nil || !(f >= 1 && f <= 1e15) {
			return Wrong("", "a rate from 1bit/s to 1000000Gbit/s")
		}
		*r = Rate(f)
		v.RespellQuantity(figure, unit)
		return nil
	}
	return Wrong("", wantRate)
}

// Frequency is a rate per second. It is written with a unit of time: 20/s, 5/min, 1/h or 2/d.
type Frequency float64

const wantFrequency = "a rate per s, min, h or d, such as 20/s"

// frequencyUnits lists the units of time in a rate. The first name of each is the standard one.
var frequencyUnits = []struct {
	names   []string
	seconds float64
}{
	{[]string{"s", "sec", "second"}, 1},
	{[]string{"min", "m", "minute"}, 60},
	{[]string{"h", "hr", "hour"}, 3600},
	{[]string{"d", "day"}, 86400},
}

// JSONSchema returns the schema of the type's text form.
func (Frequency) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Pattern: `^ *` + FigurePattern + ` */ *(s|sec|second|min|m|minute|h|hr|hour|d|day) *$`,
		Description: "a rate per second, minute, hour or day: 20/s", Examples: []any{"20/s", "0.5/s", "1/h"}}
}

// Set reads a rate.
func (f *Frequency) Set(v *Value) *Complaint {
	v.completeZero("/s")
	if v.Shape == Number {
		return Wrong(v.String()+", a number without a unit", wantFrequency)
	}
	figure, unit, ok := amount.Split(v.Raw)
	unit = strings.TrimLeft(strings.TrimPrefix(unit, "/"), " ")
	n, err := strconv.ParseFloat(figure, 64)
	if !ok || v.Shape != Text || err != nil || !strings.Contains(v.Raw, "/") {
		return Wrong("", wantFrequency)
	}
	for _, u := range frequencyUnits {
		if !slices.Contains(u.names, unit) {
			continue
		}
		perSecond := n / u.seconds
		if !(perSecond >= 1e-6 && perSecond <= 1e9) {
			return Wrong("", "from 0.000001/s to 1000000000/s")
		}
		*f = Frequency(perSecond)
		v.RespellQuantity(figure, "/"+u.names[0])
		return nil
	}
	return Wrong("", wantFrequency)
}

// Size is a number of bytes, written with its unit: 64kB.
type Size int64

const wantSize = "a size with a unit (B, kB, MB or GB), such as 64kB"

// JSONSchema returns the schema of the type's text form.
func (Size) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Pattern: `^ *` + FigurePattern + ` *[kKMG]?B *$`, Description: "a size with its unit: 64kB", Examples: []any{"64kB", "1MB"}}
}

// Set reads a number of bytes.
func (s *Size) Set(v *Value) *Complaint {
	v.completeZero("B")
	if v.Shape == Number {
		return Wrong(v.String()+", a number without a unit", wantSize)
	}
	figure, unit, ok := amount.Split(v.Raw)
	unit = strings.Replace(unit, "K", "k", 1)
	bytes := map[string]int64{"B": 1, "kB": 1e3, "MB": 1e6, "GB": 1e9}[unit]
	n, err := amount.Whole(figure)
	switch {
	case v.Shape != Text || !ok || bytes == 0 || err != nil || n < 0 || n >= 1<<32:
		return Wrong("", wantSize)
	case n == 0:
		return Wrong("", "a size of at least 1B")
	}
	*s = Size(n * bytes)
	v.RespellQuantity(figure, unit)
	return nil
}

// Drift is a clock rate error in ppm, at least 0.
type Drift float64

const wantDrift = "a rate error in ppm, % or ms/s, such as 50ppm"

// JSONSchema returns the schema of the type's text form.
func (Drift) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Pattern: `^ *` + FigurePattern + ` *(ppm|%|([muµ]?s|min)/(s|min|h|d|day)) *$`, Description: "a rate error in ppm, % or ms/s: 50ppm", Examples: []any{"50ppm"}}
}

// Set reads a rate error.
func (d *Drift) Set(v *Value) *Complaint {
	v.completeZero("ppm")
	if v.Shape == Number {
		return Wrong(v.String()+", a number without a unit", wantDrift)
	}
	respellInPPM(v)
	figure, unit, _ := amount.Split(v.Raw)
	f, err := strconv.ParseFloat(figure, 64)
	switch {
	case unit != "ppm" || v.Shape != Text || err != nil:
		return Wrong("", wantDrift)
	case !(f >= 0 && f <= 1e5):
		return Wrong("", "a rate error from 0ppm to 100000ppm, which is 10% or 100ms/s")
	}
	*d = Drift(f)
	v.RespellQuantity(figure, unit)
	return nil
}

// NodeRef refers to a node by its number or, in a fault, by a role. A role is stored as a negative number that is
// meaningful only within that fault.
type NodeRef int

// JSONSchema returns a schema that accepts a node number or a role name.
func (NodeRef) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{{Type: "integer", Minimum: "0"}, {Type: "string", Pattern: "^[a-z][a-z-]+$"}},
		Description: "a node number, from 0; a fault may instead name one of the protocol's roles, such as leader, which means the node that has the role when the fault starts", Examples: []any{0, "leader"}}
}

// Set reads the number of a node, or a role.
func (n *NodeRef) Set(v *Value) *Complaint {
	const want = "the number of a node, from 0"
	if v.Shape == Text && len(v.Raw) > 1 && v.Raw[0] == 'n' {
		if i, err := strconv.Atoi(v.Raw[1:]); err == nil && i >= 0 {
			return Wrong("", fmt.Sprintf("%s: %d", want, i))
		}
	}
	if v.Shape == Text && fault.IsRoleName(v.Raw) {
		*n = someRole
		return nil
	}
	v.Numeric(true)
	i, ok := v.Whole()
	if !ok || i < 0 || i > 1<<30 {
		return Wrong("", want)
	}
	*n = NodeRef(i)
	return nil
}

// Moment is a date and time, in UTC unless it has a zone, or a number of Unix seconds.
type Moment time.Time

const wantMoment = "a date and time, such as 2026-01-05 10:00:00, or Unix seconds"

// JSONSchema returns a schema that accepts a date string or a number.
func (Moment) JSONSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{{Type: "string"}, {Type: "number"}}, Description: "a date and time: 2026-01-05 10:00:00", Examples: []any{"2026-01-05 10:00:00"}}
}

// Set reads a date, or a number of Unix seconds.
func (m *Moment) Set(v *Value) *Complaint {
	if v.Shape == Number {
		if f := v.float(); f >= 0 && f < 1e10 {
			*m = Moment(time.Unix(0, int64(f*1e9)).UTC())
			return nil
		}
		return Wrong("", wantMoment)
	}
	at, ok := sheet.ParseMoment(v.Raw)
	if v.Shape != Text || !ok {
		return Wrong("", wantMoment)
	}
	*m = Moment(at)
	return nil
}

// Zero returns the moment as the time origin of a log. A nil Moment gives an unknown origin.
func (m *Moment) Zero() sheet.Zero {
	if m == nil {
		return sheet.Zero{}
	}
	return sheet.Zero{At: time.Time(*m), Known: true}
}

// someRole is a placeholder NodeRef for a role name, such as leader. Validation later replaces it with a reference to
// the specific role.
const someRole NodeRef = -1

// ID returns the node's ID or, for a role, its placeholder in package fault.
func (n NodeRef) ID() sim.NodeID {
	if n < 0 {
		return fault.RoleNode(int(-1 - n))
	}
	return sim.NodeID(n)
}

// Numeric converts a string that holds a number, such as "3", 08 or (unless whole is set) 5%, to that number. It
// complains about a number with a comma.
func (v *Value) Numeric(whole bool) *Complaint {
	if v.Shape != Text {
		return nil
	}
	plain, ok := amount.Plain(v.Raw)
	if !ok && !whole {
		plain, ok = amount.Percent(v.Raw)
	}
	if ok {
		v.respell(Number, plain)
	} else if comma := amount.Comma(v.Raw); comma != "" {
		return Wrong("", "a number"+comma)
	}
	return nil
}

// NodeIDs converts references to node IDs.
func NodeIDs(refs []NodeRef) []sim.NodeID {
	var list []sim.NodeID
	for _, r := range refs {
		list = append(list, r.ID())
	}
	return list
}
