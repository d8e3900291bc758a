package codec

import "reflect"

// A Meter measures values without keeping their encoding. The zero Meter is ready for use.
type Meter struct {
	encoder *Encoder
	written counter
}

var anyPlan, _ = planOf(reflect.TypeFor[any]())

// Size returns about how many bytes a value takes in memory, or the error with which Encode would refuse it in an interface.
func (m *Meter) Size(v any) (int, error) {
	if m.encoder == nil {
		m.encoder = NewEncoder(&m.written)
	}
	m.written = 0
	// The depth leaves room for the structs and lists in which a node wraps the value.
	err := m.encoder.value(anyPlan, reflect.ValueOf(&v).Elem(), place{depth: 10})
	return int(m.written), err
}

type counter int

func (c *counter) Write(b []byte) (int, error) {
	const word = 8 // what a small number takes in memory
	*c += counter(max(len(b), word))
	return len(b), nil
}

func (c *counter) WriteString(s string) (int, error) {
	*c += counter(len(s))
	return len(s), nil
}
