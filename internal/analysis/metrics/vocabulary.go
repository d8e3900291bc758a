package metrics

import (
	"math"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/meter"
	"lightcone/models/reliability"
)

// Quantity is something that a goal can bound. It has the same meaning in every command that takes it.
type Quantity struct {
	ID      string   // such as write_latency_p50; if runs measure the quantity, this is the id of their metric
	Aliases []string // such as put
	Unit    string   // of a bound that has none
	Kind    Kind     // "" for the figures of a diagram
	Words   string   // how the line of a goal names it; "" if its names are exact enough

	commands []string // those that judge it
	bySite   bool     // a site and a dot may precede its name
}

// The commands that judge goals. A comparison is a sweep.
const (
	InSweep        = "sweep"
	InStress       = "stress"
	InAvailability = "availability"
)

// The ids of the quantities.
const (
	ByTimeID         = "availability_by_time"
	ByOperationsID   = "availability_by_operations"
	PerFailureID     = "downtime_per_failure"
	UnavailabilityID = "unavailability"
	NinesID          = "nines"
	YearlyDowntimeID = "downtime_per_year"
	LongestID        = "longest_outage"
	RecoveryPointID  = "recovery_point"
	WritesLostID     = "writes_lost"
	StaleReadsID     = "stale_reads"
	ReadMedianID     = "read_latency_p50"
	WriteMedianID    = "write_latency_p50"
	SurvivesID       = "survives" // it takes a scope in place of a bound: survives=site
	FailuresID       = "failures"
	MeanUpTimeID     = "mean_up_time"
	MeanDownTimeID   = "mean_down_time"
	FirstFailureID   = "first_failure"
	ReliabilityID    = "reliability" // the probability of no failure during a mission
)

// ByOperations is how the line of a goal names the share of operations that succeeded.
const ByOperations = "availability by operations"

// SecondsPerYear converts an unavailability to the unit of the downtime per year.
const SecondsPerYear = reliability.Year * 3600

var (
	everywhere = []string{InSweep, InStress, InAvailability}
	ofRuns     = []string{InSweep, InStress}
	ofSweeps   = []string{InSweep}
	ofDiagrams = []string{InAvailability}
)

// Vocabulary lists all quantities. A sweep also takes the id of any metric of its runs, and looks among those first.
var Vocabulary = []Quantity{
	{ID: ByTimeID, Kind: OutageTime, Aliases: []string{"availability"}, Unit: "of the time", Words: ByTime, commands: everywhere},
	{ID: UnavailabilityID, Kind: OutageTime, Unit: "of the time", commands: everywhere},
	{ID: NinesID, Kind: OutageTime, Unit: "nines", commands: everywhere},
	{ID: YearlyDowntimeID, Kind: OutageTime, Aliases: []string{"downtime"}, Unit: "s/year", Words: "downtime", commands: everywhere},

	// The runs have these as the metrics availability and downtime. In a goal, those two words can also mean a quantity above.
	{ID: ByOperationsID, Kind: OutageTime, Unit: "of operations", Words: ByOperations, commands: ofSweeps},
	{ID: PerFailureID, Kind: OutageTime, Unit: "s", Words: "downtime", commands: ofSweeps},

	{ID: LongestID, Kind: OutageTime, Aliases: []string{"rto", "outage", "failover"}, Unit: "s", Words: "the longest outage", commands: ofRuns},
	{ID: RecoveryPointID, Kind: Damage, Aliases: []string{"rpo"}, Unit: "s", Words: "the longest span of lost writes", commands: ofRuns},
	{ID: WritesLostID, Kind: Damage, Aliases: []string{"lost_writes"}, Unit: "writes", commands: ofRuns},
	{ID: StaleReadsID, Kind: Damage, Unit: "of reads", commands: ofRuns},
	{ID: ReadMedianID, Kind: Latency, Aliases: []string{"get"}, Unit: "ms",
		Words: "the median read latency", commands: ofRuns, bySite: true},
	{ID: WriteMedianID, Kind: Latency, Aliases: []string{"put"}, Unit: "ms",
		Words: "the median write latency", commands: ofRuns, bySite: true},
	{ID: SurvivesID, Kind: Survival, commands: []string{InStress}},

	{ID: FailuresID, Unit: "1/year", commands: ofDiagrams},
	{ID: MeanUpTimeID, Unit: "h", commands: ofDiagrams},
	{ID: MeanDownTimeID, Unit: "h", commands: ofDiagrams},
	{ID: FirstFailureID, Unit: "h", commands: ofDiagrams},
	{ID: ReliabilityID, Unit: "of missions", commands: ofDiagrams},
}

// ParseGoal reads a goal from a flag or a file. It does not look the name up, since a sweep takes any metric.
func ParseGoal(text string) (goal.Goal, error) {
	if g, err := goal.Parse(text); err == nil { // a protocol may have a metric that is called survives
		return g, nil
	}
	return goal.Parse(text, SurvivesID)
}

// Resolve returns the quantity that a goal names, and its site if it has one.
func Resolve(name string) (q Quantity, site string, ok bool) {
	site, bare, hasSite := strings.Cut(name, ".")
	if !hasSite {
		site = ""
		bare = name
	}
	for _, q := range Vocabulary {
		fitsSite := !hasSite || q.bySite && site != ""
		if fitsSite && slices.Contains(q.Names(), bare) {
			return q, site, true
		}
	}
	return Quantity{}, "", false
}

// Meant returns the name in a goal for a word that people often write in its place, or else the word.
func Meant(word string) string {
	switch {
	case word == "uptime" || word == "sla":
		return ByTimeID
	case percentileWord.MatchString(word):
		return "latency_" + word
	}
	return word
}

var percentileWord = regexp.MustCompile(`^p(50|95|99|999)$`)

// NamesIn returns the names that a command takes.
func NamesIn(command string) (names []string) {
	for _, q := range Vocabulary {
		if q.IsIn(command) {
			names = append(names, q.Names()...)
		}
	}
	return names
}

// Names returns the aliases and the id.
func (q Quantity) Names() []string { return slices.Concat(q.Aliases, []string{q.ID}) }

// IsIn reports whether a command judges the quantity.
func (q Quantity) IsIn(command string) bool { return slices.Contains(q.commands, command) }

// Elsewhere says where the quantity belongs. It follows "want" in the error of a command that does not judge it.
func (q Quantity) Elsewhere() string {
	return "that goal only with lightcone " + strings.Join(q.commands, " or ")
}

// MetricAt returns the id of the metric from which a sweep takes the quantity. The site may be "".
func (q Quantity) MetricAt(site string) string {
	switch {
	case q.ID == YearlyDowntimeID:
		return UnavailabilityID
	case q.ID == ByOperationsID:
		return meter.AvailabilityName
	case q.ID == PerFailureID:
		return "downtime"
	case site != "":
		return SiteID(site) + "." + q.ID
	}
	return q.ID
}

// SiteID spells a site as the id of a metric does.
func SiteID(site string) string { return strings.ReplaceAll(strings.ToLower(site), "-", "_") }

// FollowsFromUnavailability reports whether the quantity is one of the ways to state the share of the time without service.
func (q Quantity) FollowsFromUnavailability() bool {
	return slices.Contains([]string{ByTimeID, UnavailabilityID, NinesID, YearlyDowntimeID}, q.ID)
}

// Bound converts a goal to the unit of the quantity. If the quantity follows from the unavailability, the result bounds
// that instead, since a number close to 1 has too few digits. For the same reason, it bounds the complement of the reliability.
func (q Quantity) Bound(g goal.Goal) (goal.Bound, error) {
	b, err := g.In(q.Unit)
	if err != nil {
		return b, err
	}
	switch q.ID {
	case ByTimeID, ReliabilityID:
		b = b.Complement()
		if exact, err := reliability.ParseUnavailability(g.Value); err == nil { // it subtracts in decimal
			b.Limit = exact
		}
	case NinesID:
		b = goal.Bound{Limit: math.Pow(10, -b.Limit), Upper: !b.Upper, Strict: b.Strict}
	case YearlyDowntimeID:
		b.Limit /= SecondsPerYear
	}
	return b, nil
}
