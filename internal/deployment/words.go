package deployment

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
)

// rows returns the cases that satisfy a condition.
func (p *Point) rows(keep func(*Row) bool) []*Row {
	return slices.DeleteFunc(slices.Clone(p.Cases), func(row *Row) bool { return !keep(row) })
}

func (row *Row) fails() bool { return row.Survives != Yes }

// phrase returns the words that introduce a fact about a case, such as "with east lost".
func (row *Row) phrase() string {
	if row.Kind == NoFault && row.Leader != nil {
		return "with the " + row.Name
	}
	if row.Kind == NoFault {
		return "without a fault"
	}
	return "with " + row.Name
}

// shown returns the cases without those that lose more servers than the first fatal number, and the repeats that show nothing new.
func (p *Point) shown() []*Row {
	return p.rows(func(row *Row) bool {
		if row.isRepeat {
			return p.isNews(row)
		}
		return row.Scope != Several || len(row.Servers) <= p.AtOnce+1 || row.Violated != ""
	})
}

// isNews reports whether a repeat does harm that no earlier case of its kind has shown.
func (p *Point) isNews(repeat *Row) bool {
	for _, row := range p.Cases[:slices.Index(p.Cases, repeat)] {
		isAlike := row.Kind == repeat.Kind && row.Scope != Several && (row.Target == repeat.Target || repeat.Scope == Server)
		if isAlike && row.Survives == repeat.Survives && row.Violated == repeat.Violated && row.damage.isSeen() == repeat.damage.isSeen() {
			return false
		}
	}
	return repeat.fails() || repeat.damage.isSeen()
}

// target returns what a case takes, as a sentence has it.
func (p *Point) target(row *Row) string {
	switch {
	case row.Scope == Leader:
		return "the " + row.Target
	case row.Scope == Zone:
		return "zone " + row.Target
	case row.Scope == Site && len(p.point.layout.Sites()) == 1:
		return "the whole site " + row.Target
	case row.Scope == Site && len(row.Target) == 1: // a letter would read as a word
		return "site " + row.Target
	case row.Scope == Server && p.point.isHelper(row.Servers[0]):
		return "the " + p.point.dutyOf(row.Servers[0])
	}
	return row.Target
}

// anyOf names the targets of cases, as in "east or west".
func (p *Point) anyOf(rows []*Row) string {
	const maxNamed = 4
	var names []string
	for _, row := range rows {
		if name := p.target(row); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) > maxNamed {
		return fmt.Sprintf("%s or %d others", strings.Join(names[:maxNamed-1], ", "), len(names)-maxNamed+1)
	}
	return either(names)
}

func either(names []string) string {
	last := len(names) - 1
	if last < 1 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:last], ", ") + " or " + names[last]
}

// headline says what the deployment survives.
func (p *Point) headline() string {
	if row := p.violation(); row != nil {
		return fmt.Sprintf("Violates %s with %s.", row.Violated, row.Name)
	}
	if calm := p.Cases[0]; calm.fails() {
		return fmt.Sprintf("Does not work even without a fault: %s.", calm.Why)
	}
	sentences := []string{p.lossSentence()}
	if shared := p.helperInFatalSite(); shared != "" {
		sentences = append(sentences, shared)
	}
	if p.point.system != nil {
		sentences = append(sentences, p.quorumSentences()...)
	}
	open := p.rows(func(row *Row) bool { return row.Survives == Undecided })
	if len(open) > 0 {
		sentences = append(sentences, prose.Count(len(open), "case")+" could not be decided.")
	}
	if unmodeled := slices.DeleteFunc(p.lines(), func(l line) bool { return l.Survives != NotModeled }); len(unmodeled) > 0 {
		sentences = append(sentences, areNotModeled(len(unmodeled), "case"))
	}
	if cuts := p.surprisingCuts(); len(cuts) > 0 {
		sentences = append(sentences, fmt.Sprintf("It does not survive %s being cut off.", p.anyOf(cuts)))
	}
	if losing := p.rows(func(row *Row) bool { return losesWrites(row) && !row.fails() && row.Scope != Several }); len(losing) > 0 {
		sentences = append(sentences, fmt.Sprintf("Acknowledged writes are lost in %s.", prose.Count(len(losing), "case")))
	}
	if failures := p.failureSentence(); failures != "" {
		sentences = append(sentences, failures)
	}
	if p.Downtime != nil {
		sentences = append(sentences, p.Downtime.sentence())
	}
	return strings.Join(sentences, " ")
}

// failureSentence says so if many operations fail although the service counts as working. It returns "" otherwise.
func (p *Point) failureSentence() string {
	calm := p.Cases[0]
	working := p.rows(func(row *Row) bool { return row.Kind != CutOff && row.Scope != Several && !row.fails() })
	if calm.fails() {
		return ""
	}
	worst := slices.MaxFunc(working, func(a, b *Row) int { return cmp.Compare(a.maxFailures(), b.maxFailures()) })
	const start = "Up to %s of the gets or puts fail "
	switch {
	case worst.maxFailures() <= fewFailures:
		return ""
	case calm.maxFailures() <= fewFailures:
		return fmt.Sprintf(start+"with %s.", percentage(worst.maxFailures()), worst.Name)
	case worst.maxFailures() < 2*calm.maxFailures():
		return fmt.Sprintf(start+"even without a fault.", percentage(calm.maxFailures()))
	}
	return fmt.Sprintf(start+"without a fault, and up to %s with %s.", percentage(calm.maxFailures()), percentage(worst.maxFailures()), worst.Name)
}

// maxFailures returns the largest share of any site's gets or puts that fail.
func (row *Row) maxFailures() (most float64) {
	for _, site := range row.Sites {
		share, _ := site.partialFailures()
		most = max(most, share)
	}
	return most
}

// helperInFatalSite says so if a site whose loss is fatal has a helper next to its replicas. The user may not have asked for
// that helper. It returns "" otherwise.
func (p *Point) helperInFatalSite() string {
	for _, row := range p.fatalLosses() {
		i := slices.IndexFunc(row.Servers, p.point.isHelper)
		if row.Scope == Site && i >= 0 && len(p.point.instance.Helpers) == 1 && len(row.Servers) > 1 && len(p.point.layout.Sites()) > 1 {
			return fmt.Sprintf("The %s, which decides on failovers, is in %s too.", p.point.dutyOf(row.Servers[i]), p.target(row))
		}
	}
	return ""
}

func (p *Point) lossSentence() string {
	var survived []string
	if p.Survives != "" {
		survived = append(survived, "any one "+string(p.Survives))
	}
	sites := p.rows(func(row *Row) bool {
		isFatal := func(other *Row) bool { return other.Kind == Lost && other.Target == row.Target && other.fails() }
		return row.Kind == Lost && row.Scope == Site && !slices.ContainsFunc(p.Cases, isFatal)
	})
	if p.Survives != Site && len(sites) > 0 {
		survived = append(survived, p.anyOf(sites))
	}
	fatal := p.fatalLosses()
	switch {
	case survived == nil && len(fatal) == 0:
		return "What it survives is undecided."
	case survived == nil:
		return fmt.Sprintf("Does not survive the loss of %s.", p.anyOf(fatal))
	case len(fatal) == 0:
		return fmt.Sprintf("Survives the loss of %s.", strings.Join(survived, ", and of "))
	}
	return fmt.Sprintf("Survives the loss of %s, but not of %s.", strings.Join(survived, ", and of "), p.anyOf(fatal))
}

// headline says what the deployments survive.
func (r *Results) headline() string {
	if len(r.Points) == 1 {
		return r.Points[0].Headline
	}
	for _, p := range r.Points {
		if p.violation() != nil {
			return p.Label + ": " + p.Headline
		}
	}
	sentences := []string{r.survivalSentence(), r.damageSentence()}
	if !slices.ContainsFunc(r.Points, func(p *Point) bool { return p.helperInFatalSite() == "" }) {
		sentences = append(sentences, r.Points[0].helperInFatalSite())
	}
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

// FirstLine returns the answer to the goals, if there are any, and the headline.
func (r *Results) FirstLine() string {
	if r.Goal == nil {
		return r.Answer()
	}
	return r.Goal.Line + " " + r.Answer()
}

// damageSentence names the deployments that lose acknowledged writes, or returns "".
func (r *Results) damageSentence() string {
	var labels []string
	for _, p := range r.Points {
		if slices.ContainsFunc(p.shown(), losesWrites) {
			labels = append(labels, p.Label)
		}
	}
	switch len(labels) {
	case 0:
		return ""
	case len(r.Points):
		return "All can lose acknowledged writes."
	}
	return "Acknowledged writes can be lost with " + strings.Join(labels, "; ") + "."
}

func (r *Results) survivalSentence() string {
	// The sentences below imply that a deployment does not survive what they leave out.
	for _, p := range r.Points {
		if slices.ContainsFunc(p.lossesOf(Site), (*Row).isOpen) {
			return "Some losses have no verdict, so compare the deployments in the table."
		}
	}
	lacksZones := slices.ContainsFunc(r.Points, func(p *Point) bool { return p.point.layout.UnnamedZones() != "" })
	for _, scope := range []Scope{Site, Zone, Server} {
		if scope == Zone && lacksZones { // nothing says whether that deployment would survive one
			continue
		}
		var labels []string
		for _, p := range r.Points {
			if p.Survives == scope || p.Survives == Zone && scope == Server {
				labels = append(labels, p.Label)
			}
		}
		switch {
		case labels == nil:
			continue
		case len(labels) == len(r.Points) && scope != Site && len(r.Points[0].point.layout.Sites()) > 1:
			return fmt.Sprintf("Each deployment survives the loss of any one %s, but each has a site that it cannot lose.", scope)
		case len(labels) == len(r.Points):
			return fmt.Sprintf("Each deployment survives the loss of any one %s.", scope)
		}
		const maxNamed = 3
		return fmt.Sprintf("To survive the loss of any one %s, it takes %s.", scope, strings.Join(prose.Truncated(labels, maxNamed), "; or "))
	}
	return "Each deployment has a server whose loss it does not survive."
}

// Reasons says, for each case that does not survive, why. Cases with the same reason share a line.
func (p *Point) Reasons() []string {
	reasons := p.reasons(func(*Row) bool { return true })
	gaps := p.gapSentences(func(*FurtherRow) bool { return true })
	for _, sentence := range append(gaps, p.marginSentences()...) {
		reasons = append(reasons, strings.TrimSuffix(sentence, "."))
	}
	return reasons
}

// reasons is like Reasons, for some of the cases.
func (p *Point) reasons(keep func(*Row) bool) (lines []string) {
	failing := slices.DeleteFunc(p.shown(), func(row *Row) bool { return !row.fails() || row.Survives == NotModeled || !keep(row) })
	for len(failing) > 0 {
		why := failing[0].Why
		var names []string
		failing = slices.DeleteFunc(failing, func(row *Row) bool {
			if row.Why == why {
				names = append(names, row.Name)
			}
			return row.Why == why
		})
		lines = append(lines, strings.Join(names, ", ")+": "+why)
	}
	return lines
}

// FirstReasons gives each deployment's reason for the first loss that it does not survive, its worst loss of writes, and what
// its downtime comes from. Deployments with the same sentence share a line.
func (r *Results) FirstReasons() []string {
	var reasons sharedTexts
	for _, p := range r.Points {
		var sentences []string
		failing := slices.Concat(p.rows(func(row *Row) bool { return row.Kind == NoFault && row.fails() }), p.fatalLosses(), p.surprisingCuts())
		if len(failing) > 0 {
			sentences = append(sentences, failing[0].Name+": "+failing[0].Why)
		}
		if mode := p.point.fixedCopies(); mode != "" {
			sentences = append(sentences, mode)
		}
		if failures := p.failureSentence(); failures != "" {
			sentences = append(sentences, failures)
		}
		worst := slices.MaxFunc(p.shown(), func(a, b *Row) int { return cmp.Compare(a.LostWrites, b.LostWrites) })
		if losesWrites(worst) {
			sentences = append(sentences, worst.Name+" loses the most writes; "+p.point.paramsLine())
		}
		stalest := slices.MaxFunc(p.shown(), func(a, b *Row) int { return cmp.Compare(a.StaleReads, b.StaleReads) })
		if readsStale(stalest) {
			sentences = append(sentences, fmt.Sprintf("stale reads are %s without a fault, and %s with %s",
				percentage(p.Cases[0].StaleReads), percentage(stalest.StaleReads), stalest.Name))
		}
		if p.Downtime != nil {
			sentences = append(sentences, strings.Join(p.Downtime.Findings(), " "))
		}
		reasons.add(p.Label, sentences)
	}
	return reasons.labeled(len(r.Points), "[all] ")
}

// labeled returns each text after the labels of its points, or after ofAll if every point has it.
func (w *sharedTexts) labeled(points int, ofAll string) (lines []string) {
	for i, text := range w.texts {
		who := "[" + strings.Join(w.labels[i], "; ") + "] "
		if len(w.labels[i]) == points {
			who = ofAll
		}
		lines = append(lines, who+text)
	}
	return lines
}

// fixedCopies returns the mode of a store in which further servers hold no further copies, and otherwise "".
func (p *point) fixedCopies() string {
	if p.instance.KeyRange == nil {
		return ""
	}
	return p.instance.Mode
}

// timers returns the protocol's timers with their values, since they decide the outages.
func (p *point) timers() []string { return prose.Strings(timersOf(p.calm), timer.String) }

// Method says how the figures were measured, and what stress has chosen.
func (r *Results) Method() []string {
	lines := []string{fmt.Sprintf("Cases ran with %d seeds.", r.Seeds)}
	add := func(line string) {
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	for _, p := range r.Points {
		at := p.point
		if at.choosesLeadersSite() {
			role, sites := r.leadersSites()
			add(fmt.Sprintf("The %s starts in %s; --leader chooses another.", role, sites))
		}
		if len(at.layout.Sites()) > 1 {
			add("The clients of a lost site keep running.")
		}
		if timers := at.timers(); len(r.Points) > 1 && len(timers) > 0 && r.shareTimers() {
			add("Failovers follow from the timers: " + strings.Join(timers, ", ") + ".")
		}
		if len(at.instance.Learners) > 0 {
			add("Learners are never promoted to voters, and serve reads only with params.reads=stale or params.follower-reads.")
		}
		if len(r.Points) == 1 && slices.ContainsFunc(p.Cases, (*Row).hasRange) {
			add(rangeLegend)
		}
		if hint := at.readsHint(); hint != "" {
			add(hint)
		}
		if p.Downtime != nil && !p.Downtime.isVoid {
			add(p.omissions())
		}
		for _, caveat := range at.modelCaveats() {
			add(caveat)
		}
		if standIn := p.standIn(); standIn != "" {
			add(standIn)
		}
	}
	return append(lines, "The further cases ran with up to three seeds.",
		"Not tried by default: overload, operators' mistakes, lost disks, clock faults, membership changes.")
}

// modelCaveats says where the model may differ from the user's store in a way that decides an outage.
func (p *point) modelCaveats() (sentences []string) {
	if !p.declaresService() {
		sentences = append(sentences, "The store does not say when it serves, so an outage is the longest time in which no write succeeded.")
	}
	if len(p.given.Witnesses) > 0 {
		sentences = append(sentences, "A witness votes and hands over if it wins; unlike most real ones, it also keeps the log.")
	}
	for _, h := range p.instance.Helpers {
		if site := p.layout.Servers[h.Node].Site; len(p.layout.ServersIn(site)) > 1 && len(p.instance.Helpers) == 1 {
			sentences = append(sentences, fmt.Sprintf("The %s, which decides on failovers, is one further node in %s. If yours is elsewhere "+
				"or spans sites, place it with witnesses, as in --sites ...,third=witness.", h.Name, site))
		}
	}
	return sentences
}

func (r *Results) shareTimers() bool {
	first := r.Points[0].point.timers()
	return !slices.ContainsFunc(r.Points, func(p *Point) bool { return !slices.Equal(p.point.timers(), first) })
}

// readsHint says how else the built-in stores can serve reads, if theirs take the default way or a remote one.
func (p *point) readsHint() string {
	reads := p.given.Document().Given("params.reads")
	switch {
	case len(p.layout.Sites()) == 0:
	case strings.HasSuffix(p.given.Protocol, "raft") && p.instance.Successor != nil && (reads == nil || reads.Raw == "local"):
		return "Reads go to the leader; with params.reads=lease it answers alone, and with params.reads=stale the closest server does."
	case p.given.Protocol == "primary-backup" && reads == nil && len(p.instance.Promises) > 0:
		return "Reads wait for the backups; with params.reads=local and a params.lease, the primary answers alone."
	}
	return ""
}

// Worst returns the case that best shows what goes wrong, or else the one with the longest outage.
func (p *Point) Worst() *Row {
	if row := p.violation(); row != nil {
		return row
	}
	if failing := p.rows((*Row).fails); len(failing) > 0 {
		return failing[0]
	}
	return p.longestOutage()
}

// longestOutage returns the case with the longest outage among those that survive, or the case without a fault.
func (p *Point) longestOutage() *Row {
	longest := p.Cases[0]
	for _, row := range p.Cases {
		if !row.fails() && row.Scope != Several && (longest.Outage == nil || row.Outage.Mean > longest.Outage.Mean) {
			longest = row
		}
	}
	return longest
}
