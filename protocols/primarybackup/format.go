package primarybackup

import (
	"fmt"
	"strconv"

	"lightcone/protocols/kv"
)

// String returns the position as index@view.
func (p Position) String() string { return fmt.Sprintf("%d@%d", p.Index, p.View) }

// String shows the view as in "3: n1 with n2, n3". It avoids package fmt, since the status text of the view service
// calls it after every step.
func (v View) String() string {
	text := strconv.AppendUint(make([]byte, 0, 64), uint64(v.Number), 10)
	text = append(text, ": "...)
	text = append(text, v.Primary.String()...)
	if len(v.Backups) == 0 {
		text = append(text, " alone"...)
	}
	separator := " with "
	for _, id := range v.Backups {
		text = append(text, separator...)
		text = append(text, id.String()...)
		separator = ", "
	}
	return string(text)
}

// String shows the command, followed by @ and the view. A command that opens a client session is shown as "session".
func (e Entry) String() string {
	c := e.Command
	switch {
	case c.Register:
		return fmt.Sprintf("session@%d", e.View)
	case c.Op.Kind == kv.Get || c.Op.Kind == kv.Delete:
		return fmt.Sprintf("%v %s@%d", c.Op.Kind, c.Op.Key, e.View)
	}
	return fmt.Sprintf("%v %s=%s@%d", c.Op.Kind, c.Op.Key, c.Op.Value, e.View)
}

func (m Append) String() string {
	if len(m.Entries) == 0 {
		return fmt.Sprintf("Heartbeat{view %d, after %v, acknowledged %d}", m.View.Number, m.Prev, m.Commit)
	}
	return fmt.Sprintf("Append{view %d, after %v: %v, acknowledged %d}", m.View.Number, m.Prev, m.Entries, m.Commit)
}

func (m Appended) String() string {
	if m.stalled {
		return fmt.Sprintf("Appended{view %d, to %d, disk stalled}", m.Number, m.Match)
	}
	return fmt.Sprintf("Appended{view %d, to %d}", m.Number, m.Match)
}

// String shows what the sender asks for: a snapshot ("all"), a gap, or everything from an index on.
func (m Missing) String() string {
	if m.Want == wantSnapshot {
		return fmt.Sprintf("Missing{view %d, all}", m.Number)
	}
	if m.isGap() {
		return fmt.Sprintf("Missing{view %d, from %d to %d}", m.Number, m.Want, m.upTo)
	}
	return fmt.Sprintf("Missing{view %d, from %d}", m.Number, m.Want)
}

func (m Refused) String() string { return fmt.Sprintf("Refused{promised %d}", m.Number) }

func (m Chunk) String() string {
	last := ""
	if m.Snapshot != nil {
		last = ", the last"
	}
	return fmt.Sprintf("Chunk{view %d, of %v: bytes %d to %d%s}", m.View.Number, m.At, m.Offset, m.Offset+m.Length, last)
}

func (m Chunked) String() string {
	return fmt.Sprintf("Chunked{view %d, from byte %d}", m.Number, m.Offset)
}

func (m Ping) String() string { return fmt.Sprintf("Ping{promised %d}", m.Promised) }

func (m Pong) String() string {
	if m.Leased {
		return fmt.Sprintf("Pong{view %v, lease from %v}", m.View, m.Sent)
	}
	return fmt.Sprintf("Pong{view %v}", m.View)
}

func (m Seal) String() string { return fmt.Sprintf("Seal{before %d}", m.Number) }

func (m Sealed) String() string { return fmt.Sprintf("Sealed{before %d, log to %v}", m.Number, m.Last) }

func (m Lead) String() string { return fmt.Sprintf("Lead{view %v}", m.View) }

func (m Ready) String() string { return fmt.Sprintf("Ready{view %d}", m.Number) }

func (m Propose) String() string {
	return fmt.Sprintf("Propose{after view %d: %v}", m.Number, m.Backups)
}

func (m Handover) String() string { return fmt.Sprintf("Handover{view %d, to %v}", m.Number, m.To) }

func (m logged) String() string { return fmt.Sprintf("log durable to %v", m.at) }

func (m snapshotted) String() string { return fmt.Sprintf("snapshot durable to %v", m.at) }

func (m decided) String() string { return fmt.Sprintf("view %d durable", m.number) }

func (probed) String() string { return "probe durable" }

func (n Serving) String() string { return fmt.Sprintf("serves in view %d", n.Number) }

func (n Stopped) String() string { return fmt.Sprintf("serves no more in view %d", n.Number) }

func (n Acknowledged) String() string { return fmt.Sprintf("acknowledges %v", n.At) }

// String shows whether a view change is in progress.
func (s *Service) String() string {
	if s.isChanging() {
		return fmt.Sprintf("making view %d", s.issued)
	}
	return "at rest"
}

// String shows the server's state.
func (p *Replica) String() string {
	if p.store == nil {
		return "not started"
	}
	return fmt.Sprintf("promised %d, log to %v, durable to %d, applied to %d: %v", p.promised, p.log.end(), p.durable, p.applied, p.store)
}
