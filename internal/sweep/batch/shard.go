package batch

import (
	"fmt"
	"regexp"
	"strconv"
)

// Shard is one of Count parts of a batch. Index counts from 0, so the whole batch is {0, 1}.
type Shard struct {
	Index int `json:"index"`
	Count int `json:"count"`
}

// MaxShards bounds Shard.Count.
const MaxShards = 100_000

func (s Shard) String() string { return fmt.Sprintf("%d of %d", s.Index, s.Count) }

func (s Shard) check() error {
	switch {
	case s.Count < 1 || s.Count > MaxShards:
		return fmt.Errorf("batch: Shard.Count is %d, want from 1 to %d", s.Count, MaxShards)
	case s.Index < 0 || s.Index >= s.Count:
		return fmt.Errorf("batch: Shard.Index is %d, want from 0 to %d", s.Index, s.Count-1)
	}
	return nil
}

// partName matches the names of shard files.
var partName = regexp.MustCompile(`^part-(0|[1-9][0-9]*)-of-([1-9][0-9]*)$`)

// file returns the name of the shard's file. Its work directory has the same name with workSuffix.
func (s Shard) file() string { return fmt.Sprintf("part-%d-of-%d", s.Index, s.Count) }

const workSuffix = ".partial"

// shardOf parses the name of a shard file.
func shardOf(name string) (Shard, bool) {
	m := partName.FindStringSubmatch(name)
	if m == nil {
		return Shard{}, false
	}
	index, err1 := strconv.Atoi(m[1])
	count, err2 := strconv.Atoi(m[2])
	s := Shard{index, count}
	return s, err1 == nil && err2 == nil && s.check() == nil
}
