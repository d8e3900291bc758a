package answer

import (
	"fmt"

	"lightcone/internal/exercise/given"
	"lightcone/internal/text/prose"
)

// cutSentences says whether the execution's cut, if it has one, is consistent: whether it has the send of every message
// that is received in it. Like the timestamps, the sentences describe the events that did happen.
func cutSentences(x *given.Execution, events []stamped) []string {
	if len(x.Frontier) == 0 {
		return nil
	}
	inside := eventsInCut(x, events)
	var frontier, missing []string
	for _, last := range x.Frontier {
		if last == nil {
			continue
		}
		frontier = append(frontier, last.Name)
		if !inside[last.Name] {
			missing = append(missing, last.Name)
		}
	}
	cut := "The cut after " + prose.And(frontier)
	if len(missing) > 0 {
		return []string{fmt.Sprintf("%s is not checked, since %s did not happen.", cut, prose.And(missing))}
	}

	orphans, inFlight := crossings(x, inside)
	switch {
	case len(orphans) == 1:
		return []string{fmt.Sprintf("%s is inconsistent: the message %s is received before the cut, but sent after it.", cut, orphans[0])}
	case len(orphans) > 1:
		return []string{fmt.Sprintf("%s is inconsistent: the messages %s are received before the cut, but sent after it.", cut, prose.And(orphans))}
	case len(inFlight) == 0:
		return []string{cut + " is consistent, with no message in flight."}
	}
	return []string{fmt.Sprintf("%s is consistent, with %s in flight.", cut, prose.And(inFlight))}
}

// eventsInCut returns, for the name of each event that happened, whether it is in the cut. Of a receive that a duplicate
// repeats, the first one counts.
func eventsInCut(x *given.Execution, events []stamped) map[string]bool {
	inside := map[string]bool{}
	isPastCut := make([]bool, len(x.Frontier))
	for _, e := range events {
		if _, isRepeated := inside[e.Name()]; isRepeated {
			continue
		}
		last := x.Frontier[e.node]
		inside[e.Name()] = last != nil && !isPastCut[e.node]
		if x.Named(e.Name()) == last {
			isPastCut[e.node] = true
		}
	}
	return inside
}

// crossings returns the messages that enter the cut, and those that leave it.
func crossings(x *given.Execution, inside map[string]bool) (orphans, inFlight []string) {
	for _, receive := range x.Events {
		if receive.From == nil {
			continue
		}
		message := receive.From.Name + " -> " + receive.Name
		isSent := inside[receive.From.Name]
		isReceived, arrives := inside[receive.Name]
		switch {
		case isReceived && !isSent:
			orphans = append(orphans, message)
		case isSent && !arrives:
			inFlight = append(inFlight, message+" (never received)")
		case isSent && !isReceived:
			inFlight = append(inFlight, message)
		}
	}
	return orphans, inFlight
}
