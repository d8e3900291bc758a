package kernel

import (
	"bufio"
	"bytes"
	"encoding/gob"
	"io"
	"net/netip"
	"reflect"
	"unsafe"
)

// wire carries requests and replies between two processes. What every event needs is copied as it is in memory, which
// has the same layout on amd64 and arm64. Package gob encodes the rest; using it for everything costs a sixth of a run.
type wire struct {
	to      io.Writer
	out     bytes.Buffer
	in      *bufio.Reader
	encoder *gob.Encoder
	decoder *gob.Decoder
	err     error // the first one
}

func newWire(pipes io.ReadWriter) *wire {
	w := &wire{to: pipes, in: bufio.NewReaderSize(pipes, 64<<10)}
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
	getValue(w, &q.event)
	q.Nodes = getList[nodeState](w)
	q.Peers = getList[peerState](w)
	q.Resets = getList[uint64](w)
	q.Packets = w.getPackets()
	w.getRare(&q.Start)
	return w.err
}

func (w *wire) sendReply(r *reply) error {
	putValue(w, &r.summary)
	putList(w, r.Streams)
	putList(w, r.Windows)
	putList(w, r.Log)
	w.putPackets(r.Packets)
	w.putRare(&r.rareEffects, !reflect.ValueOf(&r.rareEffects).Elem().IsZero())
	return w.flush()
}

func (w *wire) receiveReply(r *reply) error {
	getValue(w, &r.summary)
	r.Streams = getList[ownState](w)
	r.Windows = getList[Window](w)
	r.Log = getList[byte](w)
	r.Packets = w.getPackets()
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

func (w *wire) getPackets() []packet {
	var count int
	getValue(w, &count)
	packets := make([]packet, count)
	for i := range packets {
		getValue(w, &packets[i].header)
		packets[i].Data = getList[byte](w)
	}
	return packets
}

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

// getList returns nil for an empty list.
func getList[T any](w *wire) []T {
	var count int
	if getValue(w, &count); count == 0 {
		return nil
	}
	values := make([]T, count)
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
