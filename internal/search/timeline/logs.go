package timeline

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// This file draws the roles and the replicated logs as papers do, with a row for each leader and for what it commits.

const (
	maxLogRows    = 7
	maxLogEntries = 64 // of each log, counted from its end; they are read after every handler
)

// logView is a copy of the end of a sim.Log.
type logView struct {
	first, commit uint64
	entries       []sim.LogEntry
	termName      string
}

func viewOf(log *sim.Log) *logView {
	if log == nil || log.Entry == nil {
		return nil
	}
	view := &logView{first: max(log.First, 1), commit: log.Commit, termName: cmp.Or(log.TermName, "term")}
	if log.Last == math.MaxUint64 { // an empty log that starts at index 0, where First-1 wraps around
		return view
	}
	if log.Last >= maxLogEntries {
		view.first = max(view.first, log.Last-maxLogEntries+1)
	}
	for i := view.first; i <= log.Last; i++ {
		view.entries = append(view.entries, log.Entry(i))
	}
	return view
}

func (l *logView) last() uint64 { return l.first + uint64(len(l.entries)) - 1 }

func (l *logView) at(index uint64) sim.LogEntry { return l.entries[index-l.first] }

func isGap(e sim.LogEntry) bool { return e == sim.LogEntry{} }

// termAt returns the term of an entry, or "_" for a gap.
func (l *logView) termAt(index uint64) string {
	if isGap(l.at(index)) {
		return "_"
	}
	return fmt.Sprint(l.at(index).Term)
}

func (l *logView) highestTerm() (term uint64) {
	for _, e := range l.entries {
		term = max(term, e.Term)
	}
	return term
}

// firstLoss returns the first index whose entry a later view has lost or replaced, or 0. Compaction loses nothing.
func (l *logView) firstLoss(later *logView) uint64 {
	for i := max(l.first, later.first); i <= l.last(); i++ {
		if !isGap(l.at(i)) && (i > later.last() || !isKept(l.at(i), later.at(i))) {
			return i
		}
	}
	return 0
}

// isKept reports whether an index still has its entry. Term 0 may also mean that the node does not know the term, as in
// Multi-Paxos, so the text decides for such an entry.
func isKept(earlier, later sim.LogEntry) bool {
	if earlier.Term == 0 {
		return later.Text == earlier.Text
	}
	return later.Term == earlier.Term
}

// rowKind says why a moment has a row.
type rowKind int

const (
	leaderRow rowKind = iota // a node begins to lead, or appends the first entry of a term
	commitRow
	lossRow
	failureRow
)

// logRow has the states of the servers at one moment.
type logRow struct {
	at      sim.Time
	kind    rowKind
	node    sim.NodeID
	caption string
	nodes   map[sim.NodeID]nodeState
}

// logTable records the moments that are worth a row.
type logTable struct {
	rows         []logRow                 // only the latest
	previous     map[sim.NodeID]nodeState // after each node's previous handler
	term, commit uint64                   // the highest in any log
	hasEntries   bool                     // some log has had one
	leaders      int                      // how often a node has begun to lead
}

// startFrom records a state that a node has reached before the table begins.
func (t *logTable) startFrom(id sim.NodeID, state nodeState) {
	t.previous[id] = state
	if state.leads() {
		t.leaders++
	}
	if state.log != nil {
		t.noteProgress(state.log)
	}
}

// update adds a row if a node's handler has done something that is worth one.
func (t *logTable) update(now sim.Time, id sim.NodeID, nodes map[sim.NodeID]nodeState) {
	before := t.previous[id]
	after := nodes[id]
	if after.isUnknown { // the log is not known to have changed
		after.log = before.log
	}
	t.previous[id] = after
	oldLog := cmp.Or(before.log, &logView{first: 1})
	log := cmp.Or(after.log, &logView{first: 1})
	term := log.highestTerm()

	row := logRow{at: now, node: id}
	switch loss := oldLog.firstLoss(log); {
	case after.leads() && !before.leads():
		row.caption = "becomes " + after.role
	case term > t.term && !after.leads(): // the protocol has another word for its leader, or has none
		row.caption = fmt.Sprintf("begins %s %d", log.termName, term)
	case loss > 0 && loss <= log.last():
		row.kind = lossRow
		row.caption = fmt.Sprint("replaces from ", loss)
	case loss > 0:
		row.kind = lossRow
		row.caption = fmt.Sprint("loses from ", loss)
	case log.commit > t.commit:
		row.kind = commitRow
		row.caption = fmt.Sprint("commits to ", log.commit)
	}
	t.noteProgress(log)
	if row.caption != "" {
		row.nodes = maps.Clone(nodes)
		t.add(row)
	}
}

// noteProgress records how far a log has come.
func (t *logTable) noteProgress(log *logView) {
	t.term = max(t.term, log.highestTerm())
	t.commit = max(t.commit, log.commit)
	t.hasEntries = t.hasEntries || len(log.entries) > 0
}

// add appends a row. Of several commits in a row, the last tells enough.
func (t *logTable) add(row logRow) {
	if row.kind == leaderRow {
		t.leaders++
	}
	if last := len(t.rows) - 1; last >= 0 && row.kind == commitRow && t.rows[last].kind == commitRow {
		t.rows = t.rows[:last]
	}
	t.rows = withinLimit(append(t.rows, row))
}

// withinLimit leaves out the oldest rows of a table that is too long.
func withinLimit(rows []logRow) []logRow { return rows[max(0, len(rows)-maxLogRows):] }

func (s nodeState) leads() bool { return !s.isDown && (s.role == "leader" || s.role == "primary") }

// tableLines returns the table of roles and logs, or nil if the steps tell as much. They do if there has been only one leader,
// or if no log has an entry.
func (r *Run) tableLines() []string {
	h := &r.Watcher.history
	rows := slices.Clone(h.table.rows)
	if h.table.leaders < 2 || !h.table.hasEntries && h.table.leaders <= r.shownLeaders() {
		return nil
	}
	if len(rows) == 0 || rows[len(rows)-1].at != h.now {
		rows = withinLimit(append(rows, logRow{at: h.now, kind: failureRow, caption: "at the failure", nodes: h.nodes}))
	}
	ids := slices.Sorted(maps.Keys(h.nodes))
	letters := roleLetters(rows, ids)
	from := firstIndexToShow(rows, ids)

	table := [][]string{{"", ""}}
	for _, id := range ids {
		table[0] = append(table[0], r.rename(id.String()))
	}
	room := (textWidth-len("n0 replaces from 100"))/len(ids) - len("  ")
	for _, row := range rows {
		caption := row.caption
		if row.kind != failureRow {
			caption = r.rename(row.node.String()) + " " + caption
		}
		cells := []string{search.Briefly(row.at).String(), caption}
		for _, id := range ids {
			cells = append(cells, row.nodes[id].cell(letters, from, room))
		}
		table = append(table, cells)
	}
	heading := prose.Wrap(tableHeading(rows, ids, letters, from), "    ", prose.AtMost(Width))
	return append(heading, aligned(table)...)
}

// shownLeaders counts the steps of the summary in which a node begins to lead.
func (r *Run) shownLeaders() (count int) {
	for _, h := range r.shown {
		for _, s := range h.effects {
			if s.detail == essential && (nodeState{role: s.Role}).leads() {
				count++
			}
		}
	}
	return count
}

// firstIndexToShow skips what all nodes have committed in every row, except for the last such entry.
func firstIndexToShow(rows []logRow, ids []sim.NodeID) uint64 {
	var commits []uint64
	for _, row := range rows {
		for _, id := range ids {
			if log := row.nodes[id].log; log != nil {
				commits = append(commits, log.commit)
			}
		}
	}
	if commits == nil {
		return 1
	}
	return max(slices.Min(commits), 1)
}

// roleLetters abbreviates each role of a table by its first letters.
func roleLetters(rows []logRow, ids []sim.NodeID) map[string]string {
	var roles []string
	for _, row := range rows {
		for _, id := range ids {
			if state := row.nodes[id]; state.role != "" && !state.isDown {
				roles = append(roles, state.role)
			}
		}
	}
	roles = distinct(roles)
	letters := map[string]string{}
	for _, role := range roles {
		letters[role] = abbreviation(role, roles)
	}
	return letters
}

// abbreviation returns the shortest start of a role that no other role shares, with a capital.
func abbreviation(role string, roles []string) string {
	runes := []rune(role)
	length := 1
	isAmbiguous := func(other string) bool { return other != role && strings.HasPrefix(other, string(runes[:length])) }
	for length < len(runes) && slices.ContainsFunc(roles, isAmbiguous) {
		length++
	}
	return string(unicode.ToUpper(runes[0])) + string(runes[1:length])
}

// tableHeading names what the table has, and explains its cells.
func tableHeading(rows []logRow, ids []sim.NodeID, letters map[string]string, from uint64) string {
	var legend []string
	for _, role := range slices.Sorted(maps.Keys(letters)) {
		legend = append(legend, letters[role]+" "+role)
	}
	var subjects, notes []string
	if legend != nil {
		subjects = append(subjects, "roles")
		notes = append(notes, strings.Join(legend, ", "))
	}
	last := rows[len(rows)-1]
	if i := slices.IndexFunc(ids, func(id sim.NodeID) bool { return last.nodes[id].log != nil }); i >= 0 {
		subjects = append(subjects, "logs")
		termName := last.nodes[ids[i]].log.termName
		notes = append(notes, fmt.Sprintf("the %s of each entry from index %d on; [committed]", termName, from))
	}
	return fmt.Sprintf("%s (%s):", prose.And(subjects), strings.Join(notes, "; "))
}

// cell returns a role with its term, and then the log, such as "L4 [1 1] 2 4".
func (s nodeState) cell(letters map[string]string, from uint64, room int) string {
	badge := letters[s.role] + firstNumber(s.status)
	if s.isDown {
		badge = "down"
	}
	if s.isUnknown {
		return strings.TrimSpace(badge + " ?")
	}
	if s.log == nil {
		return badge
	}
	if badge != "" {
		badge += " "
	}
	return badge + s.log.text(from, room-utf8.RuneCountInString(badge))
}

// firstNumber returns the first word of a status that is a number, such as the term 4 or the ballot 2.1, or else "".
func firstNumber(status string) string {
	for word := range strings.FieldsSeq(status) {
		word = strings.Trim(word, "(),;:.")
		if word != "" && strings.Trim(word, "0123456789.") == "" {
			return word
		}
	}
	return ""
}

// text lists the terms from an index on, such as "[1 1] 2×4". If it begins later, for lack of room or after a snapshot, it
// says what it leaves out, as in "(to 6) 2 2".
func (l *logView) text(from uint64, room int) string {
	for start := max(from, l.first); ; start++ {
		text := l.span(max(start, l.commit+1), l.last())
		if committed := l.span(start, min(l.commit, l.last())); committed != "" {
			text = strings.TrimSpace("[" + committed + "] " + text)
		}
		if start > from {
			text = strings.TrimSpace(fmt.Sprintf("(to %d) %s", start-1, text))
		}
		text = cmp.Or(text, "-")
		if utf8.RuneCountInString(text) <= room || start >= l.last() {
			return text
		}
	}
}

// span lists the terms between two indexes, and counts those that repeat often.
func (l *logView) span(from, to uint64) string {
	const maxRepeats = 3
	var words []string
	for i := from; i <= to; {
		term := l.termAt(i)
		count := 0
		for ; i <= to && l.termAt(i) == term; i++ {
			count++
		}
		if count > maxRepeats {
			words = append(words, fmt.Sprint(term, "×", count))
		} else {
			words = append(words, slices.Repeat([]string{term}, count)...)
		}
	}
	return strings.Join(words, " ")
}

// aligned returns the lines of a table whose first column has the times.
func aligned(table [][]string) (lines []string) {
	const gap = "  "
	widths := make([]int, len(table[0]))
	widths[0] = timeWidth - 2*len(gap)
	for _, cells := range table {
		for i, cell := range cells {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	for _, cells := range table {
		line := ""
		for i, cell := range cells {
			line += fmt.Sprintf("%s%-*s", gap, widths[i], cell)
		}
		lines = append(lines, strings.TrimRight(line, " "))
	}
	return lines
}
