package check

import (
	"fmt"
	"sort"
)

// earlierVersions holds, for each session and key, the versions that the session has written or read, in the order of the responses.
type earlierVersions map[[2]int32][]observation

// missedAcrossKeys looks for a session that reads a write, and then misses a version of another key that the writer had before.
// Either the writes were applied out of order or the reader's server went back, and the history does not show which.
func (s *sessionChecker) missedAcrossKeys(had func(int32) (int32, bool)) *violation {
	if len(s.keys) < 2 {
		return nil
	}
	earlier := earlierVersions{}
	for client := range s.clients {
		for _, m := range s.walk(client) {
			if w, ok := had(m.op); ok && m.response {
				at := [2]int32{int32(client), s.key[m.op]}
				earlier[at] = append(earlier[at], observation{w, m.op})
			}
		}
	}
	for client := range s.clients {
		if v := s.missedBy(client, earlier); v != nil {
			return v
		}
	}
	return nil
}

func (s *sessionChecker) missedBy(client int, earlier earlierVersions) *violation {
	h := s.dataflow.h
	var writers []int32
	newest := map[int32]int32{} // the last write of each writer that the client has read
	for _, m := range s.walk(client) {
		from := s.reads[m.op]
		if m.response && from >= 0 {
			last, isKnown := newest[s.client[from]]
			if !isKnown {
				writers = append(writers, s.client[from])
			}
			newest[s.client[from]] = max(last, from)
		}
		if m.response || from == noOp {
			continue
		}
		for _, writer := range writers {
			seen := newest[writer]
			versions := earlier[[2]int32{writer, s.key[m.op]}]
			n := sort.Search(len(versions), func(i int) bool { return versions[i].by >= seen || h[versions[i].by].Return > h[seen].Invoke })
			if n > 0 && s.key[seen] != s.key[m.op] && s.older(from, versions[n-1].write) {
				return &violation{says: describeMissed(&h[m.op], &h[seen], &h[versions[n-1].write])}
			}
		}
	}
	return nil
}

func describeMissed(read, seen, missed *Operation) string {
	return fmt.Sprintf("%s read %s = %q, and at %s missed %s = %q, which must precede it; "+
		"that violates this guarantee, unless the reader's server had lost the first value",
		clientName(read.Client), word(seen.Op.Key), seen.Op.Value, when(read), word(missed.Op.Key), missed.Op.Value)
}
