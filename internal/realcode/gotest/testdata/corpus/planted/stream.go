package planted

import "context"

// Stream is a subscription that ends when it is closed or when its context is canceled.
type Stream struct {
	done chan struct{}
}

// OpenStream returns an open stream.
func OpenStream(ctx context.Context) *Stream {
	s := &Stream{done: make(chan struct{})}
	context.AfterFunc(ctx, s.Close)
	return s
}

// Done returns a channel that is closed when the stream ends.
func (s *Stream) Done() <-chan struct{} {
	return s.done
}

// Close ends the stream. It may be called more than once.
func (s *Stream) Close() {
	select {
	case <-s.done:
	default:
		// Bug: double close. If a second caller passes the check while the first is here, both close the
		// channel, and the later one panics.
		close(s.done)
	}
}
