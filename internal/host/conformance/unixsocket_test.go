//go:build linux

package conformance

import (
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// abstractName returns a name that no other test on the machine uses.
func abstractName() string { return fmt.Sprint("@lightcone-probe-", os.Getpid()) }

var unixProbes = []probe{
	onSockets("a Unix stream", func(l *lab) string {
		a, b := l.pair("unix", "s")
		return show(a.LocalAddr(), a.RemoteAddr(), b.LocalAddr(), b.RemoteAddr(), put(a, "ab"), put(a, "cd"), get(b, 3),
			a.Close(), get(b, 9), get(b, 9), put(b, "x"))
	}),
	onSockets("the file of a Unix socket", func(l *lab) string {
		listener := l.listen("unix", "s")
		return show(mode("s"), errOf(os.Open("s")), os.Chmod("s", 0o600), mode("s"), must(os.ReadDir("."))[0].Type(),
			listener.Close(), errOf(os.Stat("s")))
	}),
	onSockets("a stale socket file", func(l *lab) string {
		listener := l.listen("unix", "s").(*net.UnixListener)
		listener.SetUnlinkOnClose(false)
		return show(listener.Close(), l.tryDial("unix", "s"), l.tryListen("unix", "s"), os.Remove("s"), l.tryListen("unix", "s"))
	}),
	onSockets("bad names of Unix sockets", func(l *lab) string {
		create("f", "").Close()
		return show(l.tryDial("unix", "none"), l.tryDial("unix", "f"), l.tryListen("unix", "f"), l.tryListen("unix", "none/s"),
			l.tryListen("unix", "f/s"))
	}),
	onSockets("a socket follows its file", func(l *lab) string {
		l.listen("unix", "s")
		return show(os.Rename("s", "t"), l.tryDial("unix", "s"), os.Symlink("t", "link"), l.dial("unix", "link").RemoteAddr(),
			os.Remove("t"), l.tryDial("unix", "link"))
	}),
	onSockets("an abstract name", func(l *lab) string {
		name := abstractName()
		listener := l.listen("unix", name)
		return show(listener.Addr().String() == name, l.tryDial("unix", name), l.tryListen("unix", name), l.tryDial("unixpacket", name),
			listener.Close(), l.tryDial("unix", name), len(must(os.ReadDir("."))))
	}),
	onSockets("an automatic name", func(l *lab) string {
		name := l.listen("unix", "").Addr().String()
		return show(name[:1], len(name), l.tryDial("unix", name))
	}),
	onSockets("a Unix socket of another type", func(l *lab) string {
		l.listen("unix", "s")
		return show(l.tryDial("unixgram", "s"), l.tryDial("unixpacket", "s"))
	}),
	onSockets("a full Unix backlog", func(l *lab) string {
		listener := l.listen("unix", "s")
		unix.Listen(rawFD(listener), 0)
		first := l.dial("unix", "s")
		return show(l.tryDial("unix", "s"), listener.Close(), get(first, 1), get(first, 1))
	}),
	onSockets("Unix datagrams", func(l *lab) string {
		a := l.listenPacket("unixgram", "a")
		b := l.listenPacket("unixgram", "b")
		a.WriteTo([]byte("hello"), b.LocalAddr())
		put(l.dial("unixgram", "b"), "x")
		buffer := make([]byte, 3)
		return show(show(b.ReadFrom(buffer)), show(b.ReadFrom(buffer)), buffer)
	}),
	onSockets("Unix datagrams to a closed socket", func(l *lab) string {
		server := l.listenPacket("unixgram", "s")
		c := l.dial("unixgram", "s")
		return show(server.Close(), put(c, "x"), put(c, "x"), mode("s"))
	}),
	onSockets("Unix datagrams wait for room", func(l *lab) string {
		server := l.listenPacket("unixgram", "s").(*net.UnixConn)
		c := l.dial("unixgram", "s")
		go func() {
			for range 1000 {
				put(c, "x")
			}
		}()
		return show(io.CopyN(io.Discard, server, 1000))
	}),
	onSockets("Unix packets", func(l *lab) string {
		a, b := l.pair("unixpacket", "s")
		return show(put(a, "hello"), put(a, "world"), get(b, 2), a.Close(), get(b, 9), get(b, 9), put(b, "x"))
	}),
	onSockets("a Unix echo loop", func(l *lab) string { return echoLoop(l.pair("unix", "s")) }),
	onSockets("full Unix buffers lose nothing", func(l *lab) string {
		a, b := l.pair("unix", "s")
		n := fill(a)
		go func() {
			a.Write(make([]byte, 1<<20))
			a.Close()
		}()
		return show(must(io.Copy(io.Discard, b)) - int64(n))
	}),
	onPair("Unix close with unread data", unix.SOCK_STREAM, func(a, b int) string {
		return show(send(a, "x"), send(b, "y"), hangUp(b), receive(a, 0, 2), receive(a, 0, 1), receive(a, 0, 1), send(a, "x"))
	}),
	onPair("Unix shutdown", unix.SOCK_STREAM, func(a, b int) string {
		return show(unix.Shutdown(a, unix.SHUT_RD), send(b, "x"), receive(a, 0, 1), send(a, "x"), receive(b, 0, 1))
	}),
	onPair("the credentials of a peer", unix.SOCK_STREAM, func(a, _ int) string {
		peer := must(unix.GetsockoptUcred(a, unix.SOL_SOCKET, unix.SO_PEERCRED))
		return show(int(peer.Pid) == os.Getpid(), int(peer.Uid) == os.Getuid())
	}),
	onPair("passing a descriptor", unix.SOCK_STREAM, func(a, b int) string {
		create("f", "content").Close()
		f := open("f", os.O_RDONLY)
		must0(unix.Sendmsg(a, []byte("x"), unix.UnixRights(fd(f)), nil, 0))
		f.Close()
		send(a, "y")
		control := make([]byte, 64)
		n, size, flags, _, err := unix.Recvmsg(b, make([]byte, 9), control, 0)
		fds := must(unix.ParseUnixRights(&must(unix.ParseSocketControlMessage(control[:size]))[0]))
		received := os.NewFile(uintptr(fds[0]), "f")
		defer received.Close()
		return show(n, size, flags, err, get(received, 9))
	}),
	onPair("passing a descriptor keeps record locks", unix.SOCK_STREAM, func(a, b int) string {
		f := create("f", "content")
		defer f.Close()
		lock(f, unix.F_SETLK, unix.F_WRLCK, 0, 0)
		for range 3 {
			must0(unix.Sendmsg(a, []byte("x"), unix.UnixRights(fd(f)), nil, 0))
		}
		control := make([]byte, 64)
		_, size, _, _, err := unix.Recvmsg(b, make([]byte, 1), control, 0)
		fds := must(unix.ParseUnixRights(&must(unix.ParseSocketControlMessage(control[:size]))[0]))
		return show(err, firstLock(f), receive(b, 0, 1), firstLock(f), hangUp(b), firstLock(f), unix.Close(fds[0]), firstLock(f))
	}),
	onPair("the most buffers for a socket", unix.SOCK_STREAM, func(a, b int) string {
		var results []any
		for _, parts := range [][][]byte{oneByteBuffers(1024), oneByteBuffers(1025)} {
			results = append(results, show(unix.Writev(a, parts)), show(unix.Readv(b, parts)),
				show(unix.SendmsgBuffers(a, parts, nil, nil, 0)))
			_, _, _, _, err := unix.RecvmsgBuffers(b, parts, nil, 0)
			results = append(results, err)
		}
		return show(results...)
	}),
	onPair("a Unix datagram that is too large", unix.SOCK_DGRAM, func(a, _ int) string {
		unix.SetsockoptInt(a, unix.SOL_SOCKET, unix.SO_SNDBUF, 4096)
		return show(errOf(unix.Write(a, make([]byte, 8161))), errOf(unix.Write(a, make([]byte, 8160))))
	}),
	onPair("many small writes to a Unix socket", unix.SOCK_STREAM|unix.SOCK_NONBLOCK, func(a, _ int) string {
		for range 2000 {
			send(a, "x")
		}
		return send(a, "x")
	}).except("Buffers count data and not Linux's bookkeeping"),
}

var pipeProbes = []probe{
	onPipe("the end of a pipe", func(r, w *os.File) string {
		return show(put(w, "ab"), put(w, "cd"), w.Close(), get(r, 9), get(r, 9))
	}),
	onPipe("a broken pipe", func(r, w *os.File) string { return show(put(w, "x"), r.Close(), put(w, "x"), put(w, "x")) }),
	onPipe("the wrong end of a pipe", func(r, w *os.File) string { return show(put(r, "x"), get(w, 1)) }),
	onPipe("file calls on a pipe", func(r, w *os.File) string {
		return show(must(r.Stat()).Mode(), errOf(r.Seek(0, 0)), w.Sync(), w.Truncate(0), flagsOf(rawFD(r)), flagsOf(rawFD(w)),
			errOf(net.FileConn(r)))
	}),
	onPipe("the capacity of a pipe", func(r, w *os.File) string {
		fd := uintptr(rawFD(w))
		return show(show(unix.FcntlInt(fd, unix.F_SETPIPE_SZ, 100_000)), show(unix.FcntlInt(fd, unix.F_GETPIPE_SZ, 0)),
			show(unix.Write(int(fd), make([]byte, 1<<20))), send(int(fd), "x"), show(unix.IoctlGetInt(rawFD(r), unix.TIOCINQ)))
	}),
	onPipe("a deadline on a pipe", func(r, _ *os.File) string {
		return show(r.SetReadDeadline(time.Now().Add(moment)), os.IsTimeout(errOf(r.Read([]byte{0}))))
	}),
	onPipe("closing a pipe wakes its writer", func(r, w *os.File) string {
		return waitsUntil(func() error { return errOf(w.Write(make([]byte, 4<<20))) }, func() { r.Close() })
	}),
	onPipe("a pipe that Fd has made blocking", func(r, w *os.File) string {
		r.Fd()
		return show(flagsOf(rawFD(r)), waitsUntil(func() error { return errOf(r.Read([]byte{0})) }, func() { w.Close() }))
	}),
	onPipe("a loop through a pipe in one goroutine", func(r, w *os.File) string {
		for start := time.Now(); time.Since(start) < moment; {
			put(w, "x")
			get(r, 1)
		}
		return "ended"
	}),
}
