// Command follower has a planted bug: it resolves its leader's name once, and gives up if that fails.
package main

import (
	"log"
	"net"
	"time"
)

func main() {
	time.Sleep(2 * time.Second)
	address, err := net.ResolveTCPAddr("tcp", "leader:80")
	if err != nil {
		log.Fatal(err)
	}
	log.Println("following", address)
}
