package programs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/host"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// This file says what has kept a cluster from making progress, so that different bugs get different identities.

// cause is one reason for a liveness failure.
type cause struct {
	text   string // see result.Verdict.Cause
	detail string // with the node and the time; "" if the verdict says enough
}

// addEach adds a failed verdict once for each of its causes.
func (e evidence) addEach(v result.Verdict, causes []cause) {
	for _, c := range causes {
		own := v
		own.Cause = c.text
		if c.detail != "" {
			first, rest, _ := strings.Cut(v.Detail, "\n")
			own.Detail = strings.TrimSpace(first + "; " + c.detail + "\n" + rest)
		}
		e.add(own)
	}
}

// peers returns the names of the nodes that share their program with another.
func (x *section) peers() (all search.Peers) {
	for _, p := range x.programs {
		all.Add(namesOf(p.nodes))
	}
	return all
}

// deadServersOr returns why servers have quit or keep exiting, with each reason once. Whatever waits for such a server fails
// in many ways. If there are none, it returns the other causes.
func (e evidence) deadServersOr(others ...cause) (causes []cause) {
	for _, n := range e.nodes {
		c, isDead := e.death(n)
		if isDead && !slices.ContainsFunc(causes, func(earlier cause) bool { return earlier.text == c.text }) {
			causes = append(causes, c)
		}
	}
	if causes == nil {
		return others
	}
	return causes
}

// death says why a server no longer runs at the end, and reports false unless that is its own doing.
func (e evidence) death(n *node) (cause, bool) {
	exits := e.Exits[n.id]
	if len(exits) == 0 {
		return cause{}, false
	}
	var times []sim.Time
	for _, exit := range exits {
		times = append(times, exit.At)
	}
	switch last := exits[len(exits)-1]; {
	case !last.Restarts && !e.Up[n.id]:
		return cause{n.program.name + " quit: " + e.causeOfExit(last), quitText(n, last)}, true
	case len(finalStreak(times, e.end())) >= fewestInLoop:
		return cause{n.program.name + " keeps exiting: " + e.causeOfExit(last), restartsText(n, exits)}, true
	}
	return cause{}, false
}

func (e evidence) causeOfExit(exit hosted.Exit) string {
	return hosted.CauseOf(cmp.Or(exit.Message, exit.Reason), e.o.Account.Peers)
}

func quitText(n *node, exit hosted.Exit) string { return n.name + " quit " + exitText(exit) }

func restartsText(n *node, exits []hosted.Exit) string {
	return fmt.Sprintf("%s exited and was restarted %s, the last time %s", n.name, prose.Count(len(exits), "time"), exitText(exits[len(exits)-1]))
}

func exitText(exit hosted.Exit) string {
	const longest = 120
	text := fmt.Sprintf("at %v with %s", search.Briefly(exit.At), exit.Reason)
	if exit.Message != "" {
		text += `, after it logged "` + spell.Line(readable(exit.Message), longest) + `"`
	}
	return text
}

// obstacle returns the first reason why the cluster is not ready.
func (e evidence) obstacle() cause {
	if len(e.Obstacles) == 0 {
		return cause{}
	}
	first := e.Obstacles[0]
	n := e.nodes[first.Node]
	if problem := e.LastMessage(first.Node); n.program.Workload != nil && problem != "" {
		return cause{text: e.causeOfRequest(problem)}
	}
	return cause{text: search.Identity(n.program.name + " " + e.o.Account.Peers.Mask(first.Text))}
}

// requestStart matches the start of an error of the built-in client, such as "get k1 through db-0:80: ". One line may join the
// errors of several servers.
var requestStart = host.LazyRegexp(`(^|; )[^;]*? through \S+: `)

// causeOfRequest returns the stable form of an error of the built-in client. Which request and server it hit is chance.
//
// The client is a process of its own, whose log has only the text of an error. Repros hold the hash of its source, so any change to
// the client makes the released ones report changed code.
func (e evidence) causeOfRequest(problem string) string {
	var causes []string
	for _, err := range requestStart().Split(problem, -1) {
		response, hasResponded := strings.CutPrefix(readable(err), "the response is ")
		switch {
		case err == "":
			continue
		case hasResponded: // CauseOf would leave out a quoted text or JSON, but here they say what is wrong
			response = strings.TrimSuffix(response, " (no effect)")
			err = "a server responds with " + strings.TrimSpace(punctuation.Replace(response))
		case strings.Contains(err, "connection refused"):
			err = "a server refuses connections"
		case strings.Contains(err, "timeout") || strings.Contains(err, "deadline exceeded"):
			err = "a server does not respond"
		}
		causes = append(causes, hosted.CauseOf(err, e.o.Account.Peers))
	}
	slices.Sort(causes)
	return strings.Join(slices.Compact(causes), "; ")
}

var punctuation = strings.NewReplacer(`"`, "", "{", "", "}", "", "[", "", "]", "")
