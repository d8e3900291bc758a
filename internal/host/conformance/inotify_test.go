//go:build linux

package conformance

import (
	"encoding/binary"
	"fmt"
	"os"
	"strings"
	"syscall"
)

// changes are the events that programs usually watch for.
const changes = syscall.IN_ALL_EVENTS &^ (syscall.IN_ACCESS | syscall.IN_OPEN | syscall.IN_CLOSE_NOWRITE)

// watching returns a probe that watches the folder d, and then its file f, and lists the events that an action causes.
func watching(name string, mask uint32, act func(instance int)) probe {
	return probe{name: "inotify: " + name, run: func(string) string {
		must0(os.Mkdir("d", 0o755))
		create("d/f", "old").Close()
		instance := must(syscall.InotifyInit1(syscall.IN_NONBLOCK))
		defer syscall.Close(instance)
		must(syscall.InotifyAddWatch(instance, "d", mask))
		must(syscall.InotifyAddWatch(instance, "d/f", mask))
		act(instance)
		b := make([]byte, 4096)
		n, err := syscall.Read(instance, b)
		return show(err) + describeEvents(b[:max(n, 0)])
	}}
}

func describeEvents(b []byte) (text string) {
	for len(b) > 0 {
		field := func(i int) uint32 { return binary.NativeEndian.Uint32(b[4*i:]) }
		end := syscall.SizeofInotifyEvent + field(3)
		name := strings.TrimRight(string(b[syscall.SizeofInotifyEvent:end]), "\x00")
		text += fmt.Sprintf("[%d %#x %t %d %q]", field(0), field(1), field(2) != 0, field(3), name)
		b = b[end:]
	}
	return text
}

var inotifyProbes = []probe{
	watching("nothing", changes, func(int) {}),
	watching("create", changes, func(int) { must0(os.WriteFile("d/a name of 16 bytes", []byte("x"), 0o644)) }),
	watching("overwrite", changes, func(int) { must0(os.WriteFile("d/f", []byte("x"), 0o644)) }),
	watching("read", syscall.IN_ALL_EVENTS, func(int) { read("d/f") }),
	watching("chmod", changes, func(int) { must0(os.Chmod("d/f", 0o600)) }),
	watching("link", changes, func(int) { must0(os.Link("d/f", "d/g")) }),
	watching("rename", changes, func(int) { must0(os.Rename("d/f", "d/g")) }),
	watching("replace", changes, func(int) {
		create("new", "x").Close()
		must0(os.Rename("new", "d/f"))
	}),
	watching("mkdir", changes, func(int) { must0(os.Mkdir("d/sub", 0o755)) }),
	watching("remove", changes, func(int) {
		must0(os.Remove("d/f"))
		must0(os.Remove("d"))
	}),
	watching("remove an open file", changes, func(int) {
		defer open("d/f", os.O_RDONLY).Close()
		must0(os.Remove("d/f"))
	}),
	watching("equal events merge", syscall.IN_MODIFY, func(int) {
		f := create("d/g", "x")
		must(f.WriteString("y"))
		f.Close()
	}),
	watching("one shot", syscall.IN_CREATE|syscall.IN_ONESHOT, func(int) {
		create("d/g", "").Close()
		create("d/h", "").Close()
	}),
	watching("remove a watch", changes, func(instance int) {
		must(syscall.InotifyRmWatch(instance, 1))
		create("d/g", "").Close()
	}),
	{name: "inotify: errors", run: func(string) string {
		instance := must(syscall.InotifyInit1(0))
		defer syscall.Close(instance)
		create("f", "").Close()
		must(syscall.InotifyAddWatch(instance, "f", changes))
		must0(os.Chmod("f", 0o600))
		return show(
			errOf(syscall.InotifyAddWatch(instance, "missing", changes)),
			errOf(syscall.InotifyAddWatch(instance, "f", changes|syscall.IN_ONLYDIR)),
			errOf(syscall.InotifyAddWatch(instance, "f", 0)),
			errOf(syscall.InotifyRmWatch(instance, 7)),
			errOf(syscall.Read(instance, make([]byte, 8))),
		)
	}},
}
