//go:build linux

package conformance

import (
	"io"
	"os"
	"runtime/debug"
	"unsafe"

	"golang.org/x/sys/unix"
)

const readWrite = unix.PROT_READ | unix.PROT_WRITE

var page = os.Getpagesize()

// onMapping returns a probe that gets the file "f", which holds the ten digits, and a mapping of its first pages.
func onMapping(name string, protection, flags int, run func(f *os.File, m []byte) string) probe {
	return onFile(name, func(f *os.File) string {
		m := must(unix.Mmap(fd(f), 0, 4*page, protection, flags))
		defer unix.Munmap(m)
		return run(f, m)
	})
}

func onShared(name string, run func(f *os.File, m []byte) string) probe {
	return onMapping(name, readWrite, unix.MAP_SHARED, run)
}

func anonymous(pages int) []byte {
	return must(unix.Mmap(-1, 0, pages*page, readWrite, unix.MAP_PRIVATE|unix.MAP_ANON))
}

var sink byte

// faults reports whether an access to memory causes a fault.
func faults(access func()) (faulted bool) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { faulted = recover() != nil }()
	access()
	return false
}

var memoryProbes = []probe{
	onShared("read a mapping", func(_ *os.File, m []byte) string { return show(m[:12]) }),
	onShared("a write reaches the mapping", func(f *os.File, m []byte) string { return show(f.WriteAt([]byte("abc"), 9)) + show(m[:13]) }),
	onShared("a store reaches the file", func(_ *os.File, m []byte) string { return show(copy(m[2:], "ab")) + read("f") }),
	onShared("a store beyond the end does not", func(_ *os.File, m []byte) string { return show(copy(m[9:], "abc")) + read("f") }),
	onShared("a store and a write to one page", func(f *os.File, m []byte) string {
		m[0] = 'a'
		f.WriteAt([]byte("b"), 5)
		m[5] = '5'
		return read("f")
	}),
	onShared("two mappings agree", func(f *os.File, m []byte) string {
		other := must(unix.Mmap(fd(f), 0, page, unix.PROT_READ, unix.MAP_SHARED))
		m[3] = 'x'
		return show(other[:10]) + show(unix.Munmap(other))
	}),
	onShared("a mapping outlives its descriptor", func(f *os.File, m []byte) string {
		f.Close()
		m[0] = 'x'
		return show(unix.Msync(m, unix.MS_SYNC)) + read("f")
	}),
	onShared("a mapping outlives its name", func(f *os.File, m []byte) string { return show(os.Remove("f"), f.Close(), m[:4]) }),
	onShared("a store outlives its mapping", func(_ *os.File, m []byte) string {
		m[1] = 'x'
		return show(unix.Munmap(m)) + read("f")
	}),
	onShared("an access beyond the file faults", func(_ *os.File, m []byte) string { return show(faults(func() { sink = m[page] })) }),
	onShared("a file grows into its mapping", func(f *os.File, m []byte) string {
		f.Truncate(int64(2 * page))
		m[page] = 'x'
		b := make([]byte, 2)
		return show(f.ReadAt(b, int64(page-1))) + show(b)
	}),
	onShared("a truncation reaches the mapping", func(f *os.File, m []byte) string {
		f.Truncate(4)
		return show(m[:10]) + show(f.Truncate(0), faults(func() { sink = m[0] }))
	}),
	onShared("a hole reaches the mapping", func(f *os.File, m []byte) string {
		return show(unix.Fallocate(fd(f), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 2, 3), m[:10])
	}),
	onShared("write from a mapping", func(_ *os.File, m []byte) string { return show(create("g", "").Write(m[:10])) + read("g") }),
	onShared("read into a mapping", func(_ *os.File, m []byte) string { return show(create("g", "abc").Read(m)) + read("f") }),
	onShared("write from beyond the end of a mapped file", func(_ *os.File, m []byte) string {
		return show(create("g", "").Write(m[page:])) + read("g")
	}),
	onMapping("read into a read-only mapping", unix.PROT_READ, unix.MAP_SHARED, func(_ *os.File, m []byte) string {
		return show(create("g", "abc").ReadAt(m, 0)) + read("f")
	}),
	onShared("msync with bad arguments", func(_ *os.File, m []byte) string {
		return show(unix.Msync(m[1:], unix.MS_SYNC), unix.Msync(m, unix.MS_SYNC|unix.MS_ASYNC), unix.Msync(m, unix.MS_ASYNC))
	}),
	onShared("madvise keeps shared stores", func(_ *os.File, m []byte) string {
		m[0] = 'x'
		return show(unix.Madvise(m, unix.MADV_RANDOM), unix.Madvise(m, unix.MADV_DONTNEED), m[:3])
	}),
	onShared("mprotect", func(_ *os.File, m []byte) string {
		return show(unix.Mprotect(m, unix.PROT_READ), faults(func() { m[0] = 'x' }))
	}),
	onMapping("a store to a read-only mapping faults", unix.PROT_READ, unix.MAP_SHARED, func(_ *os.File, m []byte) string {
		return show(faults(func() { m[0] = 'x' }))
	}),
	onMapping("a mapping becomes writable", unix.PROT_READ, unix.MAP_SHARED, func(_ *os.File, m []byte) string {
		return show(unix.Mprotect(m, readWrite), copy(m, "x")) + read("f")
	}),
	onMapping("a private mapping", readWrite, unix.MAP_PRIVATE, func(f *os.File, m []byte) string {
		f.WriteAt([]byte("a"), 0)
		m[1] = 'b'
		f.WriteAt([]byte("c"), 2)
		return show(m[:4]) + read("f")
	}),
	onFile("map a file without the right access", func(*os.File) string {
		try := func(flags, protection, sharing int) error {
			return errOf(unix.Mmap(fd(open("f", flags)), 0, page, protection, sharing))
		}
		return show(try(os.O_RDONLY, readWrite, unix.MAP_SHARED), try(os.O_WRONLY, unix.PROT_READ, unix.MAP_SHARED),
			try(os.O_RDONLY, readWrite, unix.MAP_PRIVATE))
	}),
	onFile("mprotect without the right access", func(*os.File) string {
		return show(unix.Mprotect(must(unix.Mmap(fd(open("f", 0)), 0, page, unix.PROT_READ, unix.MAP_SHARED)), readWrite))
	}),
	onFile("mmap with bad arguments", func(f *os.File) string {
		return show(errOf(unix.Mmap(fd(f), 1, page, unix.PROT_READ, unix.MAP_SHARED)),
			errOf(unix.Mmap(fd(f), 0, page, unix.PROT_READ, 0)),
			errOf(unix.Mmap(fd(open(".", 0)), 0, page, unix.PROT_READ, unix.MAP_SHARED)),
			errOf(unix.Mmap(9999, 0, page, unix.PROT_READ, unix.MAP_SHARED)))
	}),
	onFile("map from an offset", func(f *os.File) string {
		f.WriteAt([]byte("second"), int64(page))
		m := must(unix.Mmap(fd(f), int64(page), page, readWrite, unix.MAP_SHARED))
		m[0] = 'S'
		f.Seek(int64(page), io.SeekStart)
		return show(io.ReadAll(f)) + show(unix.Munmap(m))
	}),
	onFile("map 10 GB", func(f *os.File) string {
		f.Truncate(10 << 30)
		m := must(unix.Mmap(fd(f), 0, 10<<30, readWrite, unix.MAP_SHARED))
		m[len(m)-1] = 'x'
		b := make([]byte, 2)
		return show(unix.Msync(m, unix.MS_SYNC), unix.Munmap(m)) + show(f.ReadAt(b, 10<<30-2)) + show(b)
	}),
	onFile("mremap a file", func(f *os.File) string {
		m := must(unix.Mmap(fd(f), 0, page, readWrite, unix.MAP_SHARED))
		m[0] = 'a'
		f.WriteAt([]byte("far"), int64(99*page))
		m = must(unix.Mremap(m, 100*page, unix.MREMAP_MAYMOVE))
		m[1] = 'b'
		far := string(m[99*page:][:3])
		return show(far, unix.Munmap(m), must(os.ReadFile("f"))[:3])
	}),
	{name: "anonymous memory", run: func(string) string {
		m := anonymous(3)
		m[page] = 1
		defer unix.Munmap(m)
		return show(m[page-1:page+1]) + show(unix.Madvise(m, unix.MADV_DONTNEED), m[page:page+1])
	}},
	{name: "mremap anonymous memory", run: func(string) string {
		m := anonymous(2)
		m[5] = 7
		m = must(unix.Mremap(m, 1000*page, unix.MREMAP_MAYMOVE))
		m = must(unix.Mremap(m, page, 0))
		defer unix.Munmap(m)
		return show(m[5], len(m)/page)
	}},
	{name: "unmap part of a mapping", run: func(string) string {
		m := anonymous(3)
		err := unix.MunmapPtr(unsafe.Pointer(&m[page]), uintptr(page))
		return show(err, faults(func() { m[0], m[2*page] = 1, 1 }), faults(func() { sink = m[page] }), unix.Msync(m, unix.MS_SYNC))
	}},
	onFile("map a file into reserved memory", func(f *os.File) string {
		m := anonymous(3)
		_, err := unix.MmapPtr(fd(f), 0, unsafe.Pointer(&m[page]), uintptr(page), readWrite, unix.MAP_SHARED|unix.MAP_FIXED)
		m[page] = 'x'
		return show(err, m[page-1:page+3]) + show(unix.Munmap(m)) + read("f")
	}),
	{name: "map /dev/zero", run: func(string) string {
		m := must(unix.Mmap(fd(open("/dev/zero", os.O_RDWR)), 0, page, readWrite, unix.MAP_PRIVATE))
		return show(m[:2]) + show(unix.Munmap(m))
	}},
	{name: "mlock", run: func(string) string {
		m := anonymous(1)
		return show(unix.Mlock(m), unix.Munlock(m), unix.Munmap(m))
	}},
}
