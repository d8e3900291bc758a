package patch

import "strings"

// This file has the flags of the go command that a patched standard library needs.

// Tag is the build tag of a binary with the simulated kernel.
const Tag = "lightcone_overlay"

// CompilerFlags returns the go command's flags that turn off intrinsics wherever a switch point may be. Each package gets
// the last flag that matches it, and also the given extra compiler flags.
func CompilerFlags(extra string) []string {
	const off = " -d=ssa/intrinsics/off"
	flags := []string{"-gcflags=all=" + extra + off}
	// Go 1.27 does not match the dependencies of a test against std, so the packages that most need intrinsics are named.
	for _, pattern := range []string{"std", "runtime", "internal/...", "math/...", "crypto/..."} {
		flags = append(flags, "-gcflags="+pattern+"="+extra)
	}
	return append(flags, "-gcflags=sync/...="+extra+off, "-gcflags=internal/sync="+extra+off)
}

// AssemblerFlags makes the two functions of golang.org/x/sys/unix that enter the kernel by themselves jump to package
// syscall instead. The go command overlays no file in the module cache, so macros replace the instructions.
const AssemblerFlags = "-asmflags=golang.org/x/sys/unix=" +
	"'-D=SYSCALL=RET syscall·rawSyscallNoError(SB)' '-D=SVC=RET syscall·rawSyscallNoError(SB)' " +
	"-D=runtime·entersyscall=runtime·simNothing"

// LinkerFlags returns the flags for the linker. listStandard returns the import paths of the patched standard library,
// which a program with package guest initializes before the simulation starts.
func (p Patch) LinkerFlags(listStandard func() ([]string, error)) (string, error) {
	const always = "-checklinkname=0" // without intrinsics, package sync links to internal/runtime/atomic
	if !p.hasGuest() {
		return always, nil
	}
	packages, err := listStandard()
	return always + " -X 'runtime.simStandardPackages= " + strings.Join(packages, " ") + " '", err
}

// ProgramFlags returns the flags that link package guest into a main package; see programEdits. A target that is a file must
// start with "./", since an import path may end in ".go" too.
func ProgramFlags(target string) []string {
	if strings.HasSuffix(target, ".go") && strings.HasPrefix(target, "./") {
		target = "command-line-arguments"
	}
	return []string{"-cover", "-covermode=set", "-coverpkg=" + target}
}
