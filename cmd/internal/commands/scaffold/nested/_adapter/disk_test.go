package hunt

import (
	"strconv"

	"lightcone/sim"
)

// disk is a node's write-ahead log.
type disk struct {
	records    int  // how many have been written
	flushed    int  // how many had been written at the last sync
	awaitsDisk bool // a writesDone is on its way
}

// frame is a record as it is stored.
type frame struct {
	Record      record
	incarnation int
	flushed     int // so many records were durable before this one was written
}

// writesDone is the message that a node sends itself after a write. It arrives once the write is durable.
type writesDone struct{ incarnation int }

func (writesDone) String() string { return "writesDone" }

// save appends a record. Later messages wait until it is durable. A crash can come between any two calls to save or send.
func (d *disk) save(env *sim.Env, r record) {
	env.Persist(recordKey(d.records), frame{clone(r), env.Incarnation(), d.flushed})
	d.records++
}

// sync sets awaitsDisk if the new records are not durable yet.
func (d *disk) sync(env *sim.Env) {
	if d.flushed < d.records && env.Syncing() {
		d.awaitsDisk = true
		env.Send(env.ID(), writesDone{env.Incarnation()})
	}
	d.flushed = d.records
}

// load returns the records up to the first that a crash has lost or torn.
func (d *disk) load(env *sim.Env) (saved []record) {
	incarnation := 0
	for {
		f, ok := frameAt(env, len(saved))
		if !ok || f.incarnation < incarnation { // an older frame is left over from behind a torn one
			break
		}
		incarnation = f.incarnation
		saved = append(saved, clone(f.Record))
	}
	if next, ok := frameAt(env, len(saved)+1); ok && next.flushed > len(saved) {
		panic("a durable record is corrupted: leave out simtest.CorruptDisks, or make load tell the library what it has lost")
	}
	d.records = len(saved)
	d.flushed = len(saved)
	return saved
}

func frameAt(env *sim.Env, i int) (frame, bool) {
	value, _ := env.Recall(recordKey(i))
	f, ok := value.(frame) // or else nil, or a sim.Torn
	return f, ok
}

func recordKey(i int) string { return "record " + strconv.Itoa(i) }
