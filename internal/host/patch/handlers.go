package patch

// HandlersTag is the build tag of a binary with the patch [Handlers].
const HandlersTag = "lightcone_handlers"

// Handlers is the patch of simtest.Main. It lets package sim decide the map order, the random numbers and the time of a
// goroutine that runs a world. It leaves the scheduler and system calls alone, so it works on every operating system.
var Handlers = Patch{
	name:  "handlers",
	edits: handlerEdits,
	added: map[string]string{
		"runtime/sim_handler.go": "runtime_handler.go.txt",
		"runtime/sim_failure.go": "runtime_failure.go.txt",
		"time/sim_handler.go":    "time_handler.go.txt",
	},
}

const (
	fixHashKeys = "if true { for i, k := range [...]uint64{0x2d358dccaa6c78a5, 0x8bb84b93962eacc9, 0x4b33a62ed433d4a3, 0x4d5a2da51de1aa47} " +
		"{ hashkey[i] = uintptr(k) }; return }"
	linkToRand = `runtime_rand runtime.rand`
)

var handlerEdits = []edit{
	// The context belongs to a goroutine, and moves to a coroutine such as that of a sim.Script.
	field("runtime/runtime2.go", "g", "sim SimContext; simWarn func(string); simRun *SimRun; simLog []byte"),
	first("runtime/proc.go", "gdestroy", "gp.sim = SimContext{}; gp.simWarn = nil; gp.simRun = nil; gp.simLog = nil"),
	replace("runtime/coro.go", "coroswitch_m", "bubble := gp.bubble", "sim, simWarn, simRun, simLog := gp.sim, gp.simWarn, gp.simRun, gp.simLog; $0"),
	replace("runtime/coro.go", "coroswitch_m", "setGNoWB(&mp.curg, gnext)",
		"gnext.sim, gnext.simWarn, gnext.simRun, gnext.simLog = sim, simWarn, simRun, simLog; $0"),

	// Maps and select. Compiled code calls rand for a map's hash seed, so its other callers must move elsewhere.
	first("runtime/rand.go", "rand", "return getg().sim.MapSeed }; func simRealRand() uint64 {"),
	replace("runtime/rand.go", "mrandinit", "= rand()", "= simRealRand()"),
	replace("runtime/rand.go", "randn", "uint32(rand())", "cheaprand()"),
	rewrite("os/tempfile.go net/dnsclient.go", linkToRand, "runtime_rand runtime.simSystemRand"),
	first("runtime/alg.go", "alginit", fixHashKeys).on("go1.26"),
	first("internal/runtime/maps/runtime_alg.go", "AlgInit", fixHashKeys).on("go1.27"),
	replace("runtime/map.go", "mapIterStart", "it.Init(t, m)", "$0; simStartRange(t, m, it)"),
	declare("internal/runtime/maps/table.go", "func (it *Iter) SimStartAt(n uint64) { it.entryOffset, it.dirOffset = n, n>>32 }"),
	replace("runtime/select.go", "selectgo", "cheaprandn(uint32(norder + 1))", "simSelectDraw(uint32(norder + 1))"),
	first("sync/pool.go", "Pool.Put", "if runtime.SimIsMap(x) { return }"), // its capacity would carry over to another run

	// Global random numbers.
	rewrite("math/rand/rand.go math/rand/v2/rand.go", linkToRand, "runtime_rand runtime.simRand"),
	rewrite("hash/maphash/maphash_runtime.go", linkToRand, "runtime_rand runtime.simRand").on("go1.26"),
	rewrite("hash/maphash/maphash.go", linkToRand, "runtime_rand runtime.simRand").on("go1.27"),
	first("runtime/rand.go", "legacy_fastrand", "if true { return uint32(simRand()) }"),
	first("runtime/rand.go", "legacy_fastrandn", "if true { return uint32(simRand() >> 32 * uint64(n) >> 32) }"),
	first("runtime/rand.go", "legacy_fastrand64", "if true { return simRand() }"),
	first("crypto/internal/sysrand/rand.go", "Read", "if runtime.SimRead(nil, b) { return }"),
	declare("math/rand/rand.go", "var simGlobal = New(NewSource(1))"),
	first("math/rand/rand.go", "globalRand", "if runtime.SimActive() { return simGlobal }"),
	replace("math/rand/rand.go", "Seed", "randseednop.IncNonDefault()", "if runtime.SimActive() { simGlobal.Seed(seed); return }; $0"),
	replace("runtime/proc.go", "main", "fn := main_main", "simInitialized = true; $0"),

	// A generator that was made outside a run is shared by all runs, so a run must not use or change its state.
	field("math/rand/rng.go", "rngSource", "shared bool"),
	replace("math/rand/rand.go", "newSource", "return &rng", "rng.shared = runtime.SimShared(); $0"),
	first("math/rand/rng.go", "rngSource.Uint64", ifShared("rng", "return runtime.SimDraw(rng)")),
	first("math/rand/rng.go", "rngSource.Seed", ifShared("rng", "runtime.SimSeed(rng, uint64(seed)); return")),
	field("math/rand/rand.go", "Rand", "shared bool"),
	replace("math/rand/rand.go", "New", "&Rand{", "$0shared: runtime.SimShared(), "),
	first("math/rand/rand.go", "Rand.Read", ifShared("r", "return read(p, r.src, new(int64), new(int8))")),
	first("math/rand/rand.go", "Rand.Seed", ifShared("r", "r.src.Seed(seed); return")),
	field("math/rand/v2/pcg.go", "PCG", "shared bool"),
	replace("math/rand/v2/pcg.go", "NewPCG", "seed2}", "seed2, runtime.SimShared()}"),
	first("math/rand/v2/pcg.go", "PCG.Uint64", ifShared("p", "return runtime.SimDraw(p)")),
	first("math/rand/v2/pcg.go", "PCG.Seed", ifShared("p", "runtime.SimSeed(p, seed1, seed2); return")),
	field("math/rand/v2/chacha8.go", "ChaCha8", "shared bool"),
	replace("math/rand/v2/chacha8.go", "NewChaCha8", "return c", "c.shared = runtime.SimShared(); $0"),
	first("math/rand/v2/chacha8.go", "ChaCha8.Uint64", ifShared("c", "return runtime.SimDraw(c)")),
	first("math/rand/v2/chacha8.go", "ChaCha8.Read", ifShared("c", "runtime.SimRead(c, p); return len(p), nil")),
	first("math/rand/v2/chacha8.go", "ChaCha8.Seed", ifShared("c", "runtime.SimSeed(c, seed[:]...); return")),

	// The result of a shared sync.Once must not depend on which run gets there first.
	field("sync/once.go", "Once", "shared bool"),
	replace("sync/oncefunc.go", "", "f: f,", "$0 once: Once{shared: runtime.SimShared()},").times(3),
	first("sync/once.go", "Once.doSlow", "if runtime.SimActive() && (o.shared || runtime.SimIsStatic(&o.shared)) { defer runtime.SimSwap(runtime.SimDetach()) }"),

	// The clock.
	first("time/time.go", "Now", "if runtime.SimActive() { return simNow() }"),
	first("time/time.go", "Since", "if runtime.SimActive() { return Now().Sub(t) }"),
	first("time/time.go", "Until", "if runtime.SimActive() { return t.Sub(Now()) }"),
	field("time/zoneinfo.go", "Location", "simClock int"),
	replace("time/time.go", "", "t.wall&u.wall&hasMonotonic != 0", "$0 && simSameClock(t, u)").times(5),
	first("time/time.go", "Time.stripMono", "if simClockOf(*t) != 0 { t.loc = nil }"),
	replace("time/time.go", "", "func (t Time) Location() *Location {", "$0 if simClockOf(t) != 0 { return UTC };"),

	// Failures that would name no seed.
	first("os/proc.go", "Exit", "if runtime.SimInRun() { panic(runtime.SimExit(code)) }"),
	first("runtime/panic.go", "gorecover", "if !simMayRecover(sys.GetCallerPC()) { return nil }"),
	declare("runtime/panic.go", `const simModule = "`+modulePath+`"`),
	first("runtime/panic.go", "dopanic_m", "simPrintRun()"),
	first("testing/testing.go", "common.Fail", "if c.parent != nil { runtime.SimNoteFailure() }"),

	// The reason for an os.Exit. A logger that discards its output formats nothing, so each Fatal needs an edit too.
	replace("log/log.go", "Logger.output", "*buf = appendOutput(*buf)", "simHeader := len(*buf); $0"),
	replace("log/log.go", "Logger.output", "l.out.Write(*buf)", "$0; runtime.SimLogged((*buf)[simHeader:])"),
	keepMessage("Fatal", "Append(nil, v...)"),
	keepMessage("Fatalf", "Appendf(nil, format, v...)"),
	keepMessage("Fatalln", "Appendln(nil, v...)"),
	keepMessage("Logger.Fatal", "Append(nil, v...)"),
	keepMessage("Logger.Fatalf", "Appendf(nil, format, v...)"),
	keepMessage("Logger.Fatalln", "Appendln(nil, v...)"),

	// What cannot repeat is reported.
	first("runtime/proc.go", "newproc", "simWarnOfGoroutine(fn)"),
	first("runtime/time.go", "newTimer", `simWarn("sets a timer on the real clock")`),
	first("runtime/time.go", "timeSleep", `simWarn("sleeps on the real clock")`),
}

// keepMessage makes a function of package log pass its message to os.Exit. format is a call to package fmt.
func keepMessage(function, format string) edit {
	return replace("log/log.go", function, "os.Exit(1)", "runtime.SimLogged(fmt."+format+"); $0")
}

// ifShared returns a statement that applies if a run uses a shared generator.
func ifShared(generator, then string) string {
	return "if " + generator + ".shared && runtime.SimActive() { " + then + " }"
}
