package deployment

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/text/prose"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
)

// Results is the outcome of a test. It is also the JSON form.
type Results struct {
	Scenario  string       `json:"scenario"`
	Version   string       `json:"version"`
	FirstSeed uint64       `json:"first_seed"`
	Seeds     int          `json:"seeds"`
	Headline  string       `json:"headline"`
	Points    []*Point     `json:"points"`
	Goal      *goal.Answer `json:"goal,omitempty"` // nil without goals
	Notes     []string     `json:"notes"`
	Files     []string     `json:"files,omitempty"`
}

// Point is the outcome of one deployment.
type Point struct {
	Label    string   `json:"label"` // "" if there is only one
	Setup    []string `json:"setup"`
	Headline string   `json:"headline"`
	// Survives is the largest scope of which any one may be lost: site, zone or server. Otherwise it is "".
	Survives Scope `json:"survives"`
	// AtOnce is the number of voters or replicas whose loss at once it has survived, up to five. With a quorum system,
	// it has no such limit.
	AtOnce int         `json:"at_once"`
	Load   *QuorumLoad `json:"quorum_load,omitempty"` // nil without a quorum system
	Cases  []*Row      `json:"cases"`
	// Further has the user's own case, and the faults other than clean losses. Of the other fields, only the headline
	// shows them, and only if they violate a check.
	Further []*FurtherRow `json:"further_cases"`

	Downtime *Downtime `json:"downtime,omitempty"` // nil without failure rates

	point *point
	given *Row // the user's own case as the goals see it, or nil
}

// Row is the outcome of one case.
type Row struct {
	Case
	Left     int     `json:"left"` // voters, or replicas if the protocol does not vote
	Survives Verdict `json:"survives"`
	Survived int     `json:"survived"`      // the number of runs
	Why      string  `json:"why,omitempty"` // if it does not survive
	// Outage is the downtime after the fault in seconds, in the runs that survive. It is nil if none does.
	Outage     *Estimate `json:"outage"`
	Leaders    []string  `json:"leaders,omitempty"` // the sites in which the leader ended up
	Sites      []SiteRow `json:"sites"`
	LostWrites float64   `json:"lost_writes"` // acknowledged writes, per run
	StaleReads float64   `json:"stale_reads"` // as a share of the reads
	Violated   string    `json:"violated,omitempty"`
	Command    string    `json:"command"` // repeats the first of the worst runs
	Digest     string    `json:"digest"`  // of that run

	LossUncounted bool `json:"lost_writes_not_counted,omitempty"` // LostWrites is only a lower bound

	trials       []*trial
	damage       caseDamage
	gap          caveats.Note   // if it is not modeled
	margin       float64        // the seconds by which the real outage may be longer
	listedMargin float64        // the part of that which the table shows
	doubts       []caveats.Note // only of the user's own case
	isExcluded   bool           // the protocol does not claim to tolerate the fault, so a violation is no bug
	fallsShort   bool           // the service works, but more operations fail than without the fault
	servesInside bool           // the case does not survive, but the site that is cut off is served
}

// Estimate is a mean over seeds, with its 95 % confidence interval.
type Estimate struct {
	Mean float64 `json:"mean"`
	Low  float64 `json:"low"`
	High float64 `json:"high"`
}

// SiteRow is what the clients of one site get after the failover. Get or Put is nil if they start no such operation.
type SiteRow struct {
	Site string   `json:"site"` // "" without sites
	Get  *Latency `json:"get"`
	Put  *Latency `json:"put"`
}

// Results returns the outcome from the records of Task. commandOn returns the command line with which a subcommand,
// such as run, takes the scenario.
func (t *Test) Results(records batch.Records, commandOn func(subcommand string) string) (*Results, error) {
	r := &Results{Scenario: t.Name, Version: scenario.Version, FirstSeed: t.FirstSeed, Seeds: t.Seeds, Notes: append([]string{}, t.Notes...)}
	var warnings sharedTexts
	for _, p := range t.points {
		outcome := &Point{Label: p.label, Setup: p.setupLines(), point: p}
		for _, c := range p.cases {
			trials, err := decoded[trial](records[0])
			if err != nil {
				return nil, err
			}
			records = records[1:]
			calm := trials // the first case has no fault
			if len(outcome.Cases) > 0 {
				calm = outcome.Cases[0].trials
			}
			row, worst := p.rowOf(c, trials, calm)
			seed := trials[worst].Seed
			row.Command = p.command(commandOn("run"), p.settings(c, seed, trials[worst].Watched), seed)
			outcome.Cases = append(outcome.Cases, row)
			warnings.add(p.label, trials[0].Warnings)
			warnings.add(p.label, p.detours(trials))
		}
		if err := outcome.addFurtherRows(records, commandOn("run")); err != nil {
			return nil, err
		}
		records = records[len(p.further):]
		warnings.add(p.label, caveats.Texts(outcome.idleSettings()))
		if warning := outcome.inferredLoss(); warning != "" {
			warnings.add(p.label, []string{warning})
		}
		warnings.add(p.label, caveats.Texts(outcome.hiddenRisk()))
		if p.failures != nil {
			var err error
			if outcome.Downtime, err = p.failures.downtime(records, outcome.Cases, commandOn("sweep")); err != nil {
				return nil, err
			}
			records = records[len(p.failures.paths):]
		}
		outcome.Survives = outcome.survivedScope()
		outcome.AtOnce = outcome.survivedAtOnce()
		outcome.Load = p.quorumLoad()
		if slices.ContainsFunc(outcome.Cases, losesWrites) {
			outcome.Setup = append(outcome.Setup, p.paramsLine())
		}
		outcome.Headline = outcome.headline()
		r.Points = append(r.Points, outcome)
	}
	r.Headline = r.headline()
	r.Goal = t.decide(r.Points)
	r.Notes = append(r.Notes, warnings.notes(len(r.Points))...)
	return r, nil
}

// addFurtherRows reads the further cases from the first of the records.
func (p *Point) addFurtherRows(records batch.Records, run string) error {
	for i, c := range p.point.further {
		trials, err := decoded[furtherTrial](records[i])
		if err != nil {
			return err
		}
		row := p.worstVariant(c, trials, run)
		if c.name == givenCase {
			p.given = row.asSingleFault(c)
		}
		p.Further = append(p.Further, row)
	}
	return nil
}

// sharedTexts holds each text once, with the points that have it.
type sharedTexts struct {
	texts  []string
	labels [][]string
}

func (w *sharedTexts) add(label string, texts []string) {
	for _, text := range texts {
		i := slices.Index(w.texts, text)
		if i < 0 {
			i = len(w.texts)
			w.texts = append(w.texts, text)
			w.labels = append(w.labels, nil)
		}
		w.labels[i] = append(w.labels[i], label)
	}
}

// notes returns the texts. One that only some points have names them.
func (w *sharedTexts) notes(points int) (notes []string) {
	for i, text := range w.texts {
		if len(w.labels[i]) < points {
			text = "with " + prose.And(w.labels[i]) + ", " + text
		}
		notes = append(notes, text)
	}
	return notes
}

// Violated reports whether a run has violated a check.
func (r *Results) Violated() bool {
	return slices.ContainsFunc(r.Points, func(p *Point) bool { return p.violation() != nil })
}

// IsUndecided reports whether the test has no answer to a question of the user: the user's own case, or the downtime.
func (r *Results) IsUndecided() bool {
	return slices.ContainsFunc(r.Points, func(p *Point) bool {
		own := p.furtherNamed(givenCase)
		return own != nil && own.Harm == Skipped || p.Downtime != nil && p.Downtime.Doubt != ""
	})
}

// violation returns the first case that violates a check within the protocol's assumptions, or nil.
func (p *Point) violation() *Row {
	if i := slices.IndexFunc(p.Cases, func(row *Row) bool { return row.Violated != "" && !row.isExcluded }); i >= 0 {
		return p.Cases[i]
	}
	for _, row := range p.Further {
		if row.Harm == Violation && !row.isExcluded {
			return &Row{Case: Case{Name: row.subject()}, Violated: row.Detail, Command: row.Command, Digest: row.Digest}
		}
	}
	return nil
}

func decoded[T any](records [][]byte) ([]*T, error) {
	trials := make([]*T, len(records))
	for i, record := range records {
		if err := json.Unmarshal(record, &trials[i]); err != nil {
			return nil, fmt.Errorf("lightcone: the record of a run cannot be read: %w", err)
		}
	}
	return trials, nil
}

// command returns the command that repeats a run.
func (p *point) command(run string, sets []string, seed uint64) string {
	return fmt.Sprintf("%s --seed %d", withSets(run, slices.Concat(p.calm.Set(), sets)), seed)
}

// withSets appends overrides to a command. It leaves out those that a later one replaces, since they would get a warning.
func withSets(command string, sets []string) string {
	for i, set := range sets {
		path := precedence.Path(set)
		replaces := func(later string) bool {
			other := precedence.Path(later)
			return other == path && !precedence.Appends(path) || precedence.Contains(other, path)
		}
		if !slices.ContainsFunc(sets[i+1:], replaces) {
			command += " --set " + sweep.ShellQuoted(set)
		}
	}
	return command
}

// paramsLine lists the parameters, since those of a starter may decide how many writes are lost.
func (p *point) paramsLine() string {
	params := p.given.Document().Get("params")
	if params == nil {
		return "params: the defaults"
	}
	others := params.Clone()
	timers := p.given.Declaration().Starter.Timers // they have their own line
	others.Keys = slices.DeleteFunc(others.Keys, func(k *document.Key) bool { return slices.Contains(timers, k.Name) })
	return "params: " + others.Typable()
}

// rowOf sums up the runs of a case, given those without a fault. It also returns the index of the run that best shows what is
// wrong, if anything is.
func (p *point) rowOf(c Case, trials, calm []*trial) (row *Row, worst int) {
	row = &Row{Case: c, Left: p.left(c), damage: damageOfCase(trials), trials: trials}
	row.isExcluded = c.Kind == CutOff && p.instance.Assumes.Excludes&declare.Loss != 0 || violatesOnlyOutsideAssumptions(trials)
	var verdicts []Verdict
	var outages []float64
	pooled := p.pooledIfAlike(c, trials)
	shortfall := ""
	if !slices.ContainsFunc(pooled, func(t *trial) bool { return p.verdictOf(c, t) != Yes }) {
		shortfall = p.shortfall(c, trials, calm)
	}
	for _, t := range pooled {
		verdict := p.verdictOf(c, t)
		if shortfall != "" || row.isExcluded && t.Violated != "" {
			verdict = No
		}
		verdicts = append(verdicts, verdict)
		if verdict != Yes {
			continue
		}
		outages = append(outages, t.Outage)
		row.margin = max(row.margin, t.failoverMargin())
		row.listedMargin = max(row.listedMargin, t.listedMargin())
		if t.Leader != "" && !slices.Contains(row.Leaders, t.Leader) {
			row.Leaders = append(row.Leaders, t.Leader)
		}
	}
	sites := p.layout.Sites()
	slices.SortFunc(row.Leaders, func(a, b string) int { return slices.Index(sites, a) - slices.Index(sites, b) })
	row.LostWrites = row.damage.lostWrites.Mean
	row.LossUncounted = row.damage.isUncounted
	row.StaleReads = row.damage.staleReads.Mean
	row.Survives = combined(verdicts)
	row.Survived = len(outages)
	row.Outage = meanOf(outages)
	for i, site := range p.clientSites() {
		row.Sites = append(row.Sites, SiteRow{
			Site: site,
			Get:  p.latencyOf(trials, func(t *trial) operations { return t.Clients[i].Gets }),
			Put:  p.latencyOf(trials, func(t *trial) operations { return t.Clients[i].Puts }),
		})
	}

	violating := slices.IndexFunc(trials, func(t *trial) bool { return t.Violated != "" })
	failing := slices.IndexFunc(verdicts, func(v Verdict) bool { return v != Yes })
	losing := slices.IndexFunc(trials, func(t *trial) bool { return t.Damage.LostWrites > 0 })
	for _, i := range []int{losing, failing, violating} { // the most telling comes last
		if i >= 0 {
			worst = i
		}
	}
	row.Violated = trials[worst].Violated
	row.Digest = trials[worst].Digest
	if violating >= 0 {
		failing = violating
	}
	if shortfall != "" && violating < 0 {
		row.Why = shortfall
		row.fallsShort = true
	} else if failing >= 0 {
		row.Why = p.why(c, trials[failing])
		_, inside := p.sides(c, trials[failing].Clients)
		row.servesInside = inside != nil && minShare(inside) >= mostSucceed
	}
	isBug := row.Violated != "" && !row.isExcluded // no gap hides a bug of the protocol
	if gap, ok := gapOf(trials); ok && !isBug {
		return row.withoutFigures(gap), worst
	}
	return row, worst
}

func violatesOnlyOutsideAssumptions(trials []*trial) bool {
	violates := func(t *trial) bool { return t.Violated != "" }
	isBug := func(t *trial) bool { return violates(t) && !caveats.Has(t.Notes, caveats.OutsideAssumptions) }
	return slices.ContainsFunc(trials, violates) && !slices.ContainsFunc(trials, isBug)
}

// left returns the number of voters or replicas that a case leaves to the clients that must be served. If a site with all of the
// clients is cut off, those are the servers in that site.
func (p *point) left(c Case) (count int) {
	isInside := p.cutsOffAllClients(c)
	for node := range p.layout.Servers {
		if p.counts(node) && slices.Contains(c.Servers, node) == isInside {
			count++
		}
	}
	if c.Scope == Leader {
		count--
	}
	return count
}

// why says why the service does not survive a run.
func (p *point) why(c Case, t *trial) string {
	outside, inside := p.sides(c, t.Clients)
	switch {
	case t.Stopped:
		return "a run reached a limit, such as limits.events"
	case t.Violated != "" && t.Explanation != "":
		return "a run violates " + t.Violated + "; " + t.Explanation
	case t.Violated != "":
		return "a run violates " + t.Violated
	case p.verdictOf(c, t) == Undecided:
		return "the clients started no operation after the failover"
	case inside != nil && minShare(inside) >= mostSucceed:
		return "the service goes on in " + c.Target + ", but only for the clients there"
	case p.cutsOffAllClients(c):
		return "all clients are in " + c.Target + ", and cannot reach enough servers from there"
	case t.Cause != "" && t.Evidence != "":
		return t.Cause + ": " + t.Evidence
	case t.Cause != "":
		return t.Cause
	case minShare(outside) > 0:
		return fmt.Sprintf("some operations still fail %s after the fault", amount.Short(t.Watched))
	}
	return fmt.Sprintf("%s still fail %s after the fault", p.failingOperations(c, t), amount.Short(t.Watched))
}

// failingOperations names the operations that fail, as in "the writes from west".
func (p *point) failingOperations(c Case, t *trial) string {
	noun := map[Verdict]string{ReadsOnly: "writes", WritesOnly: "reads"}[p.verdictOf(c, t)]
	noun = cmp.Or(noun, "operations")
	var sites []string
	for i, site := range p.clientSites() {
		if minShare(t.Clients[i:i+1]) < mostSucceed {
			sites = append(sites, site)
		}
	}
	if len(sites) == len(t.Clients) {
		return noun
	}
	return noun + " from " + prose.And(sites)
}

// meanOf returns the mean of nonnegative values with Student's interval, or nil if there are none.
func meanOf(values []float64) *Estimate {
	if len(values) == 0 {
		return nil
	}
	if len(values) == 1 {
		return &Estimate{values[0], values[0], values[0]}
	}
	e := reliability.Student(values, 0.95)
	return &Estimate{Mean: e.Value, Low: max(e.Low, 0), High: e.High}
}

// setupLines says what a point simulates.
func (p *point) setupLines() []string {
	if timers := p.timersLine(); timers != "" {
		return append(p.factLines(), timers)
	}
	return p.factLines()
}

// factLines is like setupLines, without the timers.
func (p *point) factLines() []string {
	facts := slices.DeleteFunc(p.given.Setup(), func(f scenario.Fact) bool {
		return slices.Contains([]string{"duration", "measured", "faults", "fault budget", "service", "clients", "timeout", "retries"}, f.Topic)
	})
	return scenario.SetupLines(facts)
}

// timersLine lists the timers that decide a failover. It is "" if the store has none.
func (p *point) timersLine() string {
	if timers := p.timers(); len(timers) > 0 {
		return "timers: " + strings.Join(timers, ", ")
	}
	return ""
}
