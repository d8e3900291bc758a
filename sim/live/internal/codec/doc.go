// Package codec encodes the messages and stored values of a real node. A value is decoded exactly as it was, or Encode refuses
// it. Decode refuses data for which the program's types have no place.
//
// encoding/gob does neither: it turns a pointer to zero and an empty slice into nil, lets an embedded type encode the struct
// around it, and skips unknown fields. [GobDecoder] reads the files that were written with it.
//
// A stream is a sequence of items. Each has a tag of one byte, a number as an unsigned varint, and what its tag says.
package codec

type tag byte

// The tags are part of the file format. None is zero, so that few values look like a sector that was never written.
const (
	tagNil     tag = 1 + iota // a nil pointer, slice, map or interface
	tagBool                   // the number is 0 or 1
	tagInt                    // the number is in zigzag encoding
	tagUint                   // the number is the value
	tagFloat                  // the number has the bits of a float64
	tagComplex                // two floats follow
	tagString                 // that many bytes follow
	tagBytes                  // likewise
	tagList                   // that many elements follow
	tagMap                    // that many keys follow, each with its value
	tagPointer                // the target follows
	tagStruct                 // the number is that of a label with the fields' names, and their values follow
	tagTyped                  // the number is that of a label with a registered name, and the value in the interface follows
	tagLabel                  // that many strings follow; they are the stream's next label, counted from 0
	tagGob                    // that many bytes from GobEncode follow
	tagBinary                 // that many bytes from MarshalBinary follow
	tagZero                   // the zero value of a type that encodes itself
)

var tagNames = map[tag]string{
	tagNil:     "nil",
	tagBool:    "a bool",
	tagInt:     "a signed integer",
	tagUint:    "an unsigned integer",
	tagFloat:   "a float",
	tagComplex: "a complex number",
	tagString:  "a string",
	tagBytes:   "a slice of bytes",
	tagList:    "a slice or an array",
	tagMap:     "a map",
	tagPointer: "a pointer",
	tagStruct:  "a struct",
	tagTyped:   "an interface",
	tagGob:     "the result of GobEncode",
	tagBinary:  "the result of MarshalBinary",
	tagZero:    "the zero value of a type that encodes itself",
}

// maxDepth bounds the nesting of a value, so that a cycle is refused before the stack overflows.
const maxDepth = 100_000
