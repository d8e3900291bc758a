package traffic

// chunked is a list that grows without copying. The garbage of growing slices would cost a sweep as much as its simulations.
type chunked[T any] struct {
	chunks []*[chunkLength]T
	length int
}

const chunkLength = 128

func (c *chunked[T]) at(i int) *T { return &c.chunks[uint(i)/chunkLength][uint(i)%chunkLength] }

func (c *chunked[T]) add(value T) {
	if c.length%chunkLength == 0 {
		c.chunks = append(c.chunks, new([chunkLength]T))
	}
	*c.at(c.length) = value
	c.length++
}
