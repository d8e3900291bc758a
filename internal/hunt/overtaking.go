package hunt

import (
	"fmt"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/text/spell"
	"lightcone/sim/trace"
)

// overtaking is a reordering: a message reached a node ahead of a message that was sent earlier. The earlier message was
// sent on the same link, or in the causal past of the later one.
type overtaking struct {
	early, late *trace.Event // the deliveries
}

func (o overtaking) line() search.Line {
	late := "the earlier " + content(o.late)
	if o.late.Copy > 0 {
		late = "a duplicate of " + late
	}
	if o.early.From != o.late.From {
		late += " from " + o.late.From.String()
	}
	text := fmt.Sprintf("%s from %v to %v overtakes %s", content(o.early), o.early.From, o.early.To, late)
	return search.Line{At: o.early.Time, Text: text}
}

// content returns the text of a message, short enough for two to share a line.
func content(e *trace.Event) string {
	const longest = 50
	if e.Value.Text == "" {
		return messageType(e)
	}
	return spell.Line(e.Value.Text, longest)
}

// messageType returns the name of the type of a message, without its package.
func messageType(e *trace.Event) string {
	name, _, _ := strings.Cut(e.Value.Type, "[")
	name = name[strings.LastIndexByte(name, '.')+1:]
	if name == "" || name == "Words" || !strings.Contains(e.Value.Type, ".") {
		return "message"
	}
	return name
}
