//go:build linux

package simfs

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
)

// lossesByOutcome crashes fs with many seeds, and maps the contents of the paths, joined by "|", to the losses reported.
func lossesByOutcome(fs *FS, durable *Image, paths ...string) map[string]string {
	reported := map[string]string{}
	for seed := range uint64(crashes) {
		after := crash(fs, durable, seed)
		var contents, texts []string
		for _, path := range paths {
			contents = append(contents, read(after, path))
		}
		for _, l := range after.Lost {
			texts = append(texts, l.Text)
		}
		reported[strings.Join(contents, "|")] = strings.Join(texts, "; ")
	}
	return reported
}

func TestLostWritesAreDescribed(t *testing.T) {
	fs := New()
	f := write(fs, "/f", "_")
	durable := f.Sync()
	must(f.Write([]byte("ab")))
	must(f.Write([]byte("cd")))
	expect(t, fmt.Sprint(lossesByOutcome(fs, durable, "/f")), fmt.Sprint(map[string]string{
		"_":     "lost 4 unsynced bytes of /f",
		"_ab":   "lost 2 unsynced bytes of /f",
		"_abcd": "",
	}))

	durable = f.Sync()
	check(f.Truncate(0))
	expect(t, lossesByOutcome(fs, durable, "/f")["_abcd"], "undid a change to the size of /f")
}

func TestTornAndReorderedWritesAreDescribed(t *testing.T) {
	fs := New()
	fs.Configure(Writeback, 0)
	f := write(fs, "/f", sectors("ab"))
	durable := f.Sync()
	must(f.WriteAt([]byte(sectors("AB")), 0))
	reported := lossesByOutcome(fs, durable, "/f")
	expect(t, reported[sectors("Ab")], "lost 512 unsynced bytes of /f, tearing a write")
	expect(t, reported[sectors("aB")], "lost 512 unsynced bytes of /f, but kept later ones")

	durable = f.Sync()
	must(f.Write([]byte(sectors("C"))))
	expect(t, lossesByOutcome(fs, durable, "/f")[sectors("AB\x00")], "lost 512 unsynced bytes of /f, leaving zeros")
}

// sectors returns a sector full of each letter.
func sectors(letters string) string {
	var b strings.Builder
	for _, letter := range letters {
		b.WriteString(strings.Repeat(string(letter), sectorSize))
	}
	return b.String()
}

func TestUndoneDirectoryOperationsAreDescribed(t *testing.T) {
	fs := New()
	write(fs, "/tmp", "t")
	write(fs, "/old", "o")
	durable := fs.SyncAll()
	check(fs.Rename(nil, "/tmp", nil, "/state"))
	check(fs.Unlink(nil, "/old"))
	write(fs, "/scratch", "never missed")
	check(fs.Unlink(nil, "/scratch"))
	must(fs.Open(nil, "/new", syscall.O_CREAT, 0o644))
	reported := lossesByOutcome(fs, durable, "/state", "/old", "/scratch", "/new")
	expect(t, reported[missing+"|o|"+missing+"|"+missing], "undid the rename of /tmp to /state; undid the removal of /old; undid the creation of /new")
	expect(t, reported["t|"+missing+"|"+missing+"|"], "")
}
