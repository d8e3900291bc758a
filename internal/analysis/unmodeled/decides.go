package unmodeled

import (
	"slices"
	"strings"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/input/amount"
	"lightcone/internal/text/prose"
)

// Decides is the key decides, with which the model of a real system limits the goals on which it gives a verdict.
type Decides struct {
	Kinds  []string      `yaml:"kinds" jsonschema:"required,uniqueItems=true,enum=survival,enum=outage-time,enum=damage,enum=latency,enum=capacity" jsonschema_description:"the kinds of goal that get a verdict"`
	Margin time.Duration `yaml:"margin" jsonschema_description:"how much longer a real outage may take. A goal on outages or latencies must leave room for this time"`

	SyncsWrites bool `yaml:"syncs-writes" jsonschema_description:"the real system syncs each write before it acknowledges it. Otherwise disk.latency has no effect, and damage is unknown if all replicas are down at once"`
	Replicas    int  `yaml:"replicas" jsonschema:"minimum=1" jsonschema_description:"the real system keeps this many replicas, however many servers it has. With more servers in several sites, it decides no latency; default: every server has one"`
}

// AskGenericModel says how to get a verdict that the key decides withholds.
const AskGenericModel = "to ask about the generic model, add --set decides=null --set not-modeled=null"

// kindWords names the kinds in a sentence.
var kindWords = map[metrics.Kind]string{
	metrics.Survival:   "survival",
	metrics.OutageTime: "outage times",
	metrics.Damage:     "damage",
	metrics.Latency:    "latency",
	metrics.Capacity:   "capacity",
	"":                 "this metric",
}

// Refusal returns the note that a model gives no verdict on a kind of goal, or nil. A nil Decides gives every verdict.
func (d *Decides) Refusal(kind metrics.Kind, s Setup) []caveats.Note {
	var text string
	switch {
	case d == nil:
		return nil
	case !slices.Contains(d.Kinds, string(kind)):
		text = "not modeled: the scenario decides no goal on " + kindWords[kind]
	case kind == metrics.Latency && d.Replicas > 0 && s.replicas() > d.Replicas && s.hasSeveralSites():
		text = "not modeled: the real system keeps " + prose.Count(d.Replicas, "replica") + ", but every server of the model has one"
	default:
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Setup, text).About(caveats.NotModeled).Unless(AskGenericModel)}
}

// marginNote is for a run with a fault. Only goals need it, since every figure of a model differs a little from the real one.
func (d *Decides) marginNote() caveats.Note {
	note := caveats.New(caveats.Routine, "a real outage may take up to "+amount.Short(d.Margin)+" longer").About(caveats.LongerFailover)
	note.Margin = d.Margin.Seconds()
	return note
}

func unsyncedNote() caveats.Note {
	return caveats.New(caveats.Setup, "all replicas were down at once, and only the model syncs each write").
		About(caveats.Unsynced).Unless(AskGenericModel)
}

// String describes the key in a clause.
func (d *Decides) String() string {
	words := prose.Strings(d.Kinds, func(kind string) string { return kindWords[metrics.Kind(kind)] })
	text := prose.And(words)
	if d.Margin > 0 {
		text = strings.Replace(text, kindWords[metrics.OutageTime], kindWords[metrics.OutageTime]+" (with a margin of "+amount.Short(d.Margin)+")", 1)
	}
	return text
}
