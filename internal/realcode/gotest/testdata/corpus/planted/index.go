package planted

import (
	"strings"
	"sync"
	"time"
)

// Index counts the words of documents in a background goroutine.
type Index struct {
	queue chan string

	mu     sync.Mutex
	counts map[string]int
}

// NewIndex starts an index. The caller must close it.
func NewIndex() *Index {
	ix := &Index{
		queue:  make(chan string, 8),
		counts: make(map[string]int),
	}
	go func() {
		for document := range ix.queue {
			ix.count(document)
		}
	}()
	return ix
}

// Add queues a document.
func (ix *Index) Add(document string) {
	ix.queue <- document
}

// Flush waits until the queued documents are counted.
func (ix *Index) Flush() {
	// Bug: sleep as synchronization. If the background goroutine is delayed for longer than this sleep while it
	// has one of the last documents, Flush returns too early.
	time.Sleep(50 * time.Millisecond)
}

// Count returns the number of occurrences of a word.
func (ix *Index) Count(word string) int {
	ix.mu.Lock()
	defer ix.mu.Unlock()
	return ix.counts[word]
}

// Close stops the background goroutine.
func (ix *Index) Close() {
	close(ix.queue)
}

func (ix *Index) count(document string) {
	ix.mu.Lock()
	defer ix.mu.Unlock()
	for _, word := range strings.Fields(document) {
		ix.counts[word]++
	}
}
