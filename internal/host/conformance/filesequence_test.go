//go:build linux

package conformance

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestRandomFileCalls(t *testing.T) {
	var probes []probe
	for seed := range uint64(sequences) {
		probes = append(probes, probe{name: fmt.Sprint("file sequence ", seed), run: func(string) string {
			s := fileSequence{r: rand.New(rand.NewPCG(seed, 0))}
			return s.run(300)
		}})
	}
	compare(t, probes)
}

// fileSequence makes random calls on a few names, descriptors and mappings. Package simfs has such a test for paths.
type fileSequence struct {
	r        *rand.Rand
	fds      [4]int
	mappings [2][]byte
}

// mappedPages is the size of each mapping, and about the largest size of a file.
const mappedPages = 3

func (s *fileSequence) run(calls int) string {
	for i := range s.fds {
		s.fds[i] = must(unix.Open(s.name(), unix.O_RDWR|unix.O_CREAT, 0o644))
	}
	var lines []string
	for range calls {
		lines = append(lines, s.call())
	}
	for _, m := range s.mappings {
		unix.Munmap(m)
	}
	for _, fd := range s.fds {
		lines = append(lines, show("close", unix.Close(fd)))
	}
	return strings.Join(lines, "\n")
}

func (s *fileSequence) name() string { return []string{"a", "b", "c"}[s.r.IntN(3)] }

// offset favors the ends of pages.
func (s *fileSequence) offset() int64 {
	if s.r.IntN(2) == 0 {
		return int64(s.r.IntN(mappedPages * page))
	}
	return int64(max(0, s.r.IntN(mappedPages)*page+s.r.IntN(5)-2))
}

func (s *fileSequence) data() []byte {
	return bytes.Repeat([]byte{byte(1 + s.r.IntN(255))}, []int{0, 1, 7, 600, 5000}[s.r.IntN(5)])
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// call makes one call, and describes it and its result.
func (s *fileSequence) call() string {
	i, j := s.r.IntN(len(s.fds)), s.r.IntN(len(s.fds))
	fd := s.fds[i]
	name := s.name()
	off := s.offset()
	b := s.data()
	replace := func(next int, err error) error {
		if err == nil {
			unix.Close(fd)
			s.fds[i] = next
		}
		return err
	}
	switch s.r.IntN(18) {
	case 0:
		flags := pick(s.r, unix.O_RDWR, unix.O_RDWR, unix.O_RDONLY, unix.O_WRONLY) |
			pick(s.r, 0, unix.O_CREAT, unix.O_CREAT|unix.O_EXCL, unix.O_CREAT|unix.O_TRUNC, unix.O_APPEND)
		return show("open", i, name, flags, replace(unix.Open(name, flags, 0o644)))
	case 1:
		return show("dup", j, "to", i, replace(unix.Dup(s.fds[j])))
	case 2:
		return show("write", i, len(b), show(unix.Write(fd, b)))
	case 3:
		return show("pwrite", i, len(b), off, show(unix.Pwrite(fd, b, off)))
	case 4:
		return show("read", i, len(b), show(unix.Read(fd, b)), crc32.ChecksumIEEE(b))
	case 5, 6:
		return show("pread", i, len(b), off, show(unix.Pread(fd, b, off)), crc32.ChecksumIEEE(b))
	case 7:
		whence := s.r.IntN(3)
		return show("lseek", i, off-100, whence, show(unix.Seek(fd, off-100, whence)))
	case 8:
		return show("ftruncate", i, off, unix.Ftruncate(fd, off))
	case 9:
		mode := pick[uint32](s.r, 0, unix.FALLOC_FL_KEEP_SIZE, unix.FALLOC_FL_KEEP_SIZE|unix.FALLOC_FL_PUNCH_HOLE)
		return show("fallocate", i, mode, off, len(b), unix.Fallocate(fd, mode, off, int64(len(b))))
	case 10:
		other := s.name()
		call := s.r.IntN(3)
		return show([]string{"rename", "link", "unlink"}[call], name, other,
			[]func(string, string) error{unix.Rename, unix.Link, func(a, _ string) error { return unix.Unlink(a) }}[call](name, other))
	case 11:
		var st unix.Stat_t
		err := unix.Fstat(fd, &st)
		return show("fstat", i, err, st.Size, st.Nlink, st.Mode)
	case 12:
		how := pick(s.r, unix.LOCK_SH, unix.LOCK_EX, unix.LOCK_UN)
		return show("flock", i, how, unix.Flock(fd, how|unix.LOCK_NB))
	case 13:
		command := pick(s.r, unix.F_SETLK, unix.F_OFD_SETLK)
		l := unix.Flock_t{Type: int16(s.r.IntN(3)), Start: int64(s.r.IntN(10)), Len: int64(s.r.IntN(8) - 2)}
		return show("lock", i, command, l.Type, l.Start, l.Len, unix.FcntlFlock(uintptr(fd), command, &l))
	case 14:
		return show("mmap", name, "as", j%2, s.remap(j%2, name))
	case 15, 16:
		return show("store", j%2, off, s.store(s.mappings[j%2], off, b))
	}
	var sum uint32
	m := s.mappings[j%2]
	return show("load", j%2, off, m == nil || faults(func() { sum = uint32(m[off]) }), sum)
}

// remap replaces a mapping with one of a newly opened file.
func (s *fileSequence) remap(slot int, name string) error {
	fd, err := unix.Open(name, unix.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	unix.Munmap(s.mappings[slot])
	s.mappings[slot], err = unix.Mmap(fd, 0, mappedPages*page, readWrite, unix.MAP_SHARED)
	return err
}

// store changes a byte that is not zero. It thus stays within the file: what a store beyond the end does differs between
// file systems.
func (s *fileSequence) store(m []byte, off int64, b []byte) (stored bool) {
	if m == nil || len(b) == 0 {
		return false
	}
	faults(func() {
		if stored = m[off] != 0; stored {
			m[off] = b[0]
		}
	})
	return stored
}
