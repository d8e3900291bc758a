package caveats

import "slices"

// A note keeps a goal from being met, unless this file declares it harmless. testdata/notes.txt lists the result for every note.

// Aspect is a set of the kinds of quantity that a goal can bound.
type Aspect uint8

// The aspects.
const (
	Service    Aspect = 1 << iota // outages, and the shares of time and of operations
	Loss                          // lost writes
	Staleness                     // stale reads
	Latency                       // its mean and its percentiles
	Tail                          // the highest percentiles; a goal on them is about Latency too
	ClockError                    // the distance of a clock from true time
	Other                         // any other metric
	Harm                          // the goal asks for a bad figure, as in availability<50%

	Data = Loss | Staleness // any damage

	figures = Service | Data | Latency | Tail | ClockError | Other
	every   = figures | Harm
)

// harmless lists the classes whose notes block no goal. The values of the runs cover what Damage and Gap report, and an Explanation
// occurs only with a failed check, which decides by itself. A class that is not listed here, such as a new one, blocks goals.
var harmless = []Class{Routine, Advice, Damage, Gap, Ordinary, Doubtful, Explanation}

// narrowedClasses has the classes that block only some goals.
var narrowedClasses = map[Class]Aspect{
	Dead:     figures,           // a service that stays down makes any figure depend on the duration
	Overload: Service | Latency, // so does a growing backlog, but a throughput is measured by overloading
}

// narrowedTopics has the notes that block only some goals, whatever their class.
var narrowedTopics = map[Topic]Aspect{
	HiddenRisk:     Data,
	GrowingDamage:  Data,
	LatencyTail:    Tail,
	SomeFail:       Service,
	OnlyWorse:      Harm,
	RepeatedWrites: Harm,
	AllFailed:      0,
	EqualClocks:    Data | Other, // the skew, and what a protocol makes of it

	LongerFailover: 0, // the commands add its margin to the outages and the latencies
	Unsynced:       Data,
}

// blocked returns the aspects of the goals that a note blocks.
func (n Note) blocked() Aspect {
	if n.Only != 0 {
		return n.Only
	}
	if aspects, ok := narrowedTopics[n.Topic]; ok {
		return aspects
	}
	if aspects, ok := narrowedClasses[n.Class]; ok {
		return aspects
	}
	if slices.Contains(harmless, n.Class) {
		return 0
	}
	return every
}

// Blocks reports whether a note keeps a goal from being met. site is the only site that the goal is about, or "".
func (n Note) Blocks(about Aspect, site string) bool {
	isElsewhere := site != "" && n.Site != "" && n.Site != site
	return n.blocked()&about != 0 && !isElsewhere
}

// Unless sets how the user can get a verdict on a goal that the note blocks, if the note's own words do not say so.
func (n Note) Unless(how string) Note {
	n.Intent = worded(how)
	return n
}

// OnSetting marks a note that says that a setting has no effect.
func (n Note) OnSetting(name string) Note {
	n.Topic = NoEffect
	n.Setting = name
	return n.Unless("remove the setting")
}

// WithIntent returns the text of a note for the line of a goal that it blocks.
func (n Note) WithIntent() string {
	if n.Intent == "" {
		return n.Text
	}
	return n.Text + "; " + n.Intent
}
