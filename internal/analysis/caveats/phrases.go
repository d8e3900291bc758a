package caveats

import "regexp"

// phrases holds the words by which versions up to 0.8.0 classified all notes. The first match counts. The list is frozen:
// a new or reworded note states its class, and needs no entry.
var phrases = []struct {
	class   Class
	topic   Topic
	pattern *regexp.Regexp
}{
	{Dead, Down, regexp.MustCompile(`(?i)^the service is down at the end`)},
	{Dead, AlmostNothing, regexp.MustCompile(`(?i)^clients got almost nothing`)},
	{Dead, "", regexp.MustCompile(`(?i)^(the service is down for writes|clients get almost nothing) at the end`)},
	{Damage, LostWrites, regexp.MustCompile(`acknowledged writes were lost`)},
	{Damage, StaleReads, regexp.MustCompile(`clients read stale data`)},
	{Damage, "", regexp.MustCompile(`there were two primaries at once`)},
	{Setup, HiddenRisk, regexp.MustCompile(`the setup hides a risk`)},
	{Setup, "", regexp.MustCompile(`every clock has the same (drift|offset)|network\.timing (had no effect|shortened most delays)`)},
	{Setup, "", regexp.MustCompile(`no node had the role|a fault begins before the clients start|the faults come too late to matter`)},
	{Setup, "", regexp.MustCompile(`a fault hits a node that is no replica|there is only one replica|the figures include the time before gst`)},
	{Setup, "", regexp.MustCompile(`clients (repeat writes|never retry|do not retry writes)|the clients' timeout is too short`)},
	{Untested, Silent, regexp.MustCompile(`^no client had an answer: what clients saw|^no operation was reported and no client reached`)},
	{Untested, "", regexp.MustCompile(`got a response, so|no client had an answer|nothing was tested`)},
	{Untested, "", regexp.MustCompile(`ha[sd] no effect|never happened|was not injected|has no time within`)},
	{Gap, "", regexp.MustCompile(`operations failed while the service could serve|few operations failed despite the outages`)},
	{Overload, "", regexp.MustCompile(`saturated|bottleneck|swamped|ends with a backlog|backlog keeps growing`)},
	{Doubtful, "", regexp.MustCompile(`claimed to be|outside the assumptions`)},
	{Routine, "", regexp.MustCompile(`timing (shortened delays|prevented message loss)|so some values are too low|study's own trials`)},
	{Routine, "", regexp.MustCompile(`which had no (such event|outage)|^Nothing to check in any run: effects-once\.$`)},
	{Routine, "", regexp.MustCompile(`the uptime seen by clients|but clients were served for|for a random operation, see`)},
}

// FromText classifies a note by its words. It is only for notes that come as plain text: those of users' code, those
// in Measure.Note, and results that were saved without classes.
func FromText(text string) Note {
	n := New(Ordinary, text)
	n.Head = headOf(n.Text)
	for _, p := range phrases {
		if p.pattern.MatchString(n.Text) {
			n.Class = p.class
			return n.About(p.topic)
		}
	}
	return n
}

// Stored returns the notes of a result, which has only their texts if an earlier version saved it.
func Stored(notes []Note, texts []string) []Note {
	if len(notes) > 0 {
		return notes
	}
	for _, text := range texts {
		notes = append(notes, FromText(text))
	}
	return notes
}

// runCount matches the start of a sweep's note, which says in which runs it applies.
var runCount = regexp.MustCompile(`^In \d+ of \d+ runs?.*?: `)

var clauseEnd = regexp.MustCompile(`[:;.] |, so `)

// headOf returns as many clauses of a text as fit on one line, or "" if not even the first fits.
func headOf(text string) (head string) {
	const shortest = 30 // a shorter clause says nothing by itself
	count := len(runCount.FindString(text))
	for _, at := range clauseEnd.FindAllStringIndex(text, -1) {
		clauses := text[:at[0]]
		if at[0] > count && len([]rune(clauses)) >= shortest && height(clauses+ellipsis) == 1 {
			head = clauses
		}
	}
	return head
}
