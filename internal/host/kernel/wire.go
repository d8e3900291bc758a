package kernel

import (
	"bufio"
	"bytes"
	"encoding/gob"
	"io"
	"net/netip"
	"reflect"
	"slices"
	"unsafe"

	"lightcone/internal/host/simfs"
)

// wire carries requests and replies between two processes. What many events need is copied as it is in memory, which
// has the same layout on amd64 and arm64. Package gob encodes the rest; using it for everything costs a sixth of a run.
type wire struct {
	to      io.Writer
	out     bytes.Buffer
	in      *bufio.Reader
	encoder *gob.Encoder
	decoder *gob.Decoder
	err     error // the first one
}

func newWire(link io.ReadWriter) *wire {
	w := &wire{to: link, in: bufio.NewReaderSize(link, 64<<10)}
	w.encoder = gob.NewEncoder(&w.out)
	w.decoder = gob.NewDecoder(w.in) // it reads no further than its value, since w.in is an io.ByteReader
	return w
}

func (w *wire) sendRequest(q *request) error {
	putValue(w, &q.event)
	putList(w, q.Nodes)
	putList(w, q.Peers)
	putList(w, q.Resets)
	w.putPackets(q.Packets)
	w.putRare(q.Start, q.Start != nil)
	return w.flush()
}

func (w *wire) receiveRequest(q *request) error {
	q.reset()
	getValue(w, &q.event)
	q.Nodes = getList[nodeState](w, nil)
	q.Peers = getList(w, q.Peers)
	q.Resets = getList[uint64](w, nil)
	q.Packets = w.getPackets(q.Packets)
	w.getRare(&q.Start)
	return w.err
}

func (w *wire) sendReply(r *reply) error {
	putValue(w, &r.summary)
	putList(w, r.Streams)
	putList(w, r.Windows)
	putList(w, r.Log)
	w.putPackets(r.Packets)
	w.putChanges(r.Changes)
	w.putRare(&r.rareEffects, !reflect.ValueOf(&r.rareEffects).Elem().IsZero())
	return w.flush()
}

func (w *wire) receiveReply(r *reply) error {
	r.reset()
	getValue(w, &r.summary)
	r.Streams = getList(w, r.Streams)
	r.Windows = getList(w, r.Windows)
	r.Log = getList[byte](w, nil)
	r.Packets = w.getPackets(r.Packets)
	r.Changes = w.getChanges()
	w.getRare(&r.rareEffects)
	return w.err
}

func (w *wire) flush() error {
	if w.err == nil {
		_, w.err = w.out.WriteTo(w.to)
	}
	const kept = 1 << 20
	if w.out.Cap() > kept { // as after a whole file system
		w.out = bytes.Buffer{}
	}
	return w.err
}

func (w *wire) putPackets(packets []packet) {
	count := len(packets)
	putValue(w, &count)
	for i := range packets {
		putValue(w, &packets[i].header)
		putList(w, packets[i].Data)
	}
}

func (w *wire) getPackets(spare []packet) []packet {
	var count int
	getValue(w, &count)
	packets := resize(spare, count)
	for i := range packets {
		getValue(w, &packets[i].header)
		packets[i].Data = getList[byte](w, nil)
	}
	return packets
}

func (w *wire) putChanges(changes []simfs.Change) {
	count := len(changes)
	putValue(w, &count)
	for i := range changes {
		c := &changes[i]
		putValue(w, &c.Kind)
		putValue(w, &c.Ino)
		putValue(w, &c.Off)
		putValue(w, &c.Op)
		putValue(w, &c.Mode)
		putValue(w, &c.Time)
		putList(w, c.Data)
		w.putSlot(c.From)
		w.putSlot(c.To)
		w.putString(c.Label)
		putValue(w, &c.Length)
	}
}

func (w *wire) getChanges() []simfs.Change {
	var count int
	getValue(w, &count)
	changes := make([]simfs.Change, count)
	for i := range changes {
		c := &changes[i]
		getValue(w, &c.Kind)
		getValue(w, &c.Ino)
		getValue(w, &c.Off)
		getValue(w, &c.Op)
		getValue(w, &c.Mode)
		getValue(w, &c.Time)
		c.Data = getList[byte](w, nil)
		c.From = w.getSlot()
		c.To = w.getSlot()
		c.Label = w.getString()
		getValue(w, &c.Length)
	}
	return changes
}

func (w *wire) putSlot(s simfs.SavedSlot) {
	putValue(w, &s.Dir)
	w.putString(s.Name)
}

func (w *wire) getSlot() (s simfs.SavedSlot) {
	getValue(w, &s.Dir)
	s.Name = w.getString()
	return s
}

func (w *wire) putString(s string) { putList(w, []byte(s)) }

func (w *wire) getString() string { return string(getList[byte](w, nil)) }

func (w *wire) putRare(value any, present bool) {
	putValue(w, &present)
	if present && w.err == nil {
		w.err = w.encoder.Encode(value)
	}
}

func (w *wire) getRare(into any) {
	var present bool
	getValue(w, &present)
	if present && w.err == nil {
		w.err = w.decoder.Decode(into)
	}
}

// resize returns a list of count arbitrary values, in the memory of spare if they fit.
func resize[T any](spare []T, count int) []T { return slices.Grow(spare[:0], count)[:count] }

// In the following functions, T must not contain pointers.

func memoryOf[T any](values []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(values))), uintptr(len(values))*unsafe.Sizeof(values[0]))
}

func putValue[T any](w *wire, value *T) { w.out.Write(memoryOf(unsafe.Slice(value, 1))) }

func getValue[T any](w *wire, value *T) { w.read(memoryOf(unsafe.Slice(value, 1))) }

func putList[T any](w *wire, values []T) {
	count := len(values)
	putValue(w, &count)
	w.out.Write(memoryOf(values))
}

// getList reuses the memory of spare. If spare is nil, so is an empty list.
func getList[T any](w *wire, spare []T) []T {
	var count int
	getValue(w, &count)
	values := resize(spare, count)
	w.read(memoryOf(values))
	return values
}

// read fills b, or clears it after an error.
func (w *wire) read(b []byte) {
	for rest := b; len(rest) > 0 && w.err == nil; {
		var buffered []byte
		buffered, w.err = w.in.Peek(min(len(rest), w.in.Size())) // unlike Read, it lets b stay on the stack
		w.in.Discard(len(buffered))
		rest = rest[copy(rest, buffered):]
	}
	if w.err != nil {
		clear(b)
	}
}

// endpoint is a valid netip.AddrPort without its pointer.
type endpoint struct {
	IP   [16]byte
	Port uint16
}

func endpointOf(a netip.AddrPort) endpoint { return endpoint{a.Addr().As16(), a.Port()} }

func (e endpoint) addrPort() netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom16(e.IP).Unmap(), e.Port)
}
