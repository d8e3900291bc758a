package render

import (
	"errors"
	"fmt"

	"lightcone/sim"
)

// PropertyDetail says when and why a property got its verdict.
func PropertyDetail(r sim.PropertyResult) string {
	switch {
	case r.Verdict == sim.Violation:
		return fmt.Sprintf("violated at %v, event %d: %s", r.Time, r.Event, r.Detail)
	case r.Verdict != sim.Pass:
		return r.Detail
	case r.Mode != sim.Always:
		return fmt.Sprintf("held at %v, event %d", r.Time, r.Event)
	}
	return ""
}

// ErrorText says what ended a run, where and when. It returns "" for nil.
func ErrorText(err error) string {
	var e *sim.Error
	if errors.As(err, &e) {
		text := e.What
		if e.Node != sim.Nobody {
			text += " on " + e.Node.String()
		}
		return fmt.Sprintf("%s, at %v, event %d", text, e.Time, e.Event)
	}
	if err == nil {
		return ""
	}
	return err.Error()
}
