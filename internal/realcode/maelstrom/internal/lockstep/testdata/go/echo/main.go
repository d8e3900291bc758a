// Echo logs each message and returns it to its sender, from a new goroutine.
package main

import (
	"encoding/json"
	"log"
	"os"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for sent := make(chan error); ; {
		var m message
		if in.Decode(&m) != nil {
			return
		}
		log.Print("received ", m)
		go func() { sent <- out.Encode(message{m.Dest, m.Src, m.Body}) }()
		if err := <-sent; err != nil {
			log.Fatal(err)
		}
	}
}
