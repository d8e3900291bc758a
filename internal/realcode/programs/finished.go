package programs

import (
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/search"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// evidence is a finished run.
type evidence struct {
	*section
	*hosted.Result
	o *scenario.Outcome
}

func (e evidence) add(v result.Verdict) { e.o.Verdicts = append(e.o.Verdicts, v) }

func (e evidence) end() sim.Time { return e.o.Result.Now }

// cutShort reports whether minimizing has ended the run early. What is still missing at such an end proves nothing.
func (e evidence) cutShort() bool {
	p := e.o.Plan
	return p.Config.Until < sim.Time(p.Scenario.Duration) && e.end() >= p.Config.Until
}

// endOfLog returns up to most of the last messages of a node's log, under a heading. Each line starts with a newline.
func (e evidence) endOfLog(n *node, most int) string {
	const longest = 160
	var lines []string
	for _, line := range e.LastLines(sim.NodeID(n.id)) {
		at, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		if message := readable(line); message != "" {
			lines = append(lines, at+" "+spell.Line(message, longest))
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return "\nThe end of " + n.name + ".log:\n  " + strings.Join(lines[max(len(lines)-most, 0):], "\n  ")
}

// readable returns the message of a log line, without the escapes of the strings that it quotes.
func readable(line string) string { return unescaper.Replace(search.LogMessage([]byte(line))) }

var unescaper = strings.NewReplacer(`\\\"`, `"`, `\"`, `"`, `\n`, " ", `\t`, " ")

// shownLines is the number of lines that a verdict shows of a log.
const shownLines = 5

// endsOfLogs returns the last lines of each node's log, unless they only repeat those of another node.
func (e evidence) endsOfLogs() (text string) {
	const maxLines, maxLinesOfProgram = 2, 2
	shown := map[*entry][]string{}
	for _, n := range e.nodes {
		last := search.Mask(e.o.Account.Peers.Mask(readable(e.LastMessage(sim.NodeID(n.id)))))
		if last != "" && len(shown[n.program]) < maxLinesOfProgram && !slices.Contains(shown[n.program], last) {
			shown[n.program] = append(shown[n.program], last)
			text += e.endOfLog(n, maxLines)
		}
	}
	return text
}
