package kernel

import (
	"fmt"
	"path"
	"strings"
	"syscall"

	"lightcone/internal/host/simfs"
)

// What a node's machine has.
const (
	memorySize = 16 << 30
	processors = 4 // as runtime.NumCPU reports in a node
)

// executable returns the path of the node's program.
func (n *node) executable() string { return "/usr/bin/" + n.program.Name }

// newFS returns the file system of a machine on which nothing has run yet.
func (n *node) newFS() *simfs.FS {
	executable := n.executable()
	files := [][2]string{
		{"/etc/passwd", "root:x:0:0:root:" + WorkingDir + ":/bin/sh\nuser:x:1000:1000::/data:/bin/sh\nnobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n"},
		{"/etc/group", "root:x:0:\nuser:x:1000:\nnogroup:x:65534:\n"},
		{"/etc/hostname", n.program.Name + "\n"},
		{"/proc/meminfo", fmt.Sprintf("MemTotal: %d kB\nMemFree: %[2]d kB\nMemAvailable: %[2]d kB\n", memorySize>>10, memorySize>>11)},
		{"/proc/sys/net/core/somaxconn", fmt.Sprintln(maxBacklog)},
		{executable, ""},
	}
	install := func(fs *simfs.FS) { // nothing can fail on an empty disk
		for _, name := range []string{"null", "zero", "full", "random", "urandom", "stdin", "stdout", "stderr"} {
			fs.Mknod(nil, "/dev/"+name, syscall.S_IFCHR|0o666, name)
		}
		for _, file := range files {
			if f, err := fs.Open(nil, file[0], syscall.O_WRONLY|syscall.O_CREAT, 0o644); err == nil {
				f.Write([]byte(file[1]))
				f.Close()
			}
		}
		for _, file := range n.program.Files {
			addFile(fs, file)
		}
		fs.Chmod(nil, executable, 0o755)
		fs.Chmod(nil, "/tmp", 0o1777)
		fs.Symlink(executable, nil, "/proc/self/exe")
	}
	return simfs.NewWith(install, WorkingDir, "/etc", "/tmp", "/dev/shm", "/proc/self", "/proc/sys/net/core",
		"/usr/bin", "/var/tmp", "/run")
}

// addFile creates a file and the folders above it.
func addFile(fs *simfs.FS, file File) {
	name := path.Clean(file.Path)
	if !path.IsAbs(name) {
		name = path.Join(WorkingDir, name)
	}
	for i, c := range name {
		if c == '/' && i > 0 {
			fs.Mkdir(nil, name[:i], 0o755)
		}
	}
	// Programs refuse keys that others can read.
	if f, err := fs.Open(nil, name, syscall.O_WRONLY|syscall.O_CREAT|syscall.O_TRUNC, 0o600); err == nil {
		f.Write(file.Data)
		f.Close()
	}
}

// services has the entries of /etc/services that package net does not know by itself, and that programs most often name.
const services = `domain 53/tcp
domain 53/udp
ntp 123/udp
snmp 161/udp
ldap 389/tcp
syslog 514/udp
mysql 3306/tcp
postgresql 5432/tcp postgres
amqp 5672/tcp
redis 6379/tcp
http-alt 8080/tcp webcache
`

// provideWorkstationFiles writes the files of Config.Workstation. It has none whose content would change during a run.
func (n *node) provideWorkstationFiles() {
	var cpus strings.Builder
	for i := range processors {
		fmt.Fprintf(&cpus, "processor\t: %d\nmodel name\t: Simulated CPU\n\n", i)
	}
	n.provide("/proc/cpuinfo", cpus.String())
	n.provide("/proc/self/cgroup", "0::/\n")
	n.provide("/proc/self/mountinfo", "1 1 259:0 / / rw - ext4 /dev/root rw\n")
	n.provide("/proc/mounts", "/dev/root / ext4 rw 0 0\n")
	n.provide("/etc/os-release", "NAME=Linux\nID=linux\nPRETTY_NAME=Linux\n")
	n.provide("/etc/machine-id", strings.Repeat("1c", 16)+"\n")
	n.provide("/etc/resolv.conf", "nameserver 127.0.0.1\n")
	n.provide("/etc/services", services)
}
