package main

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// requireService reads every key from one member. The reads join the history, so a lost write is found too.
func requireService(load *workload, member string) {
	client := connect(member)
	defer client.Close()
	for i := range *keys {
		eventually("every member serves again", member, func() error { return load.do(client, "get", keyName(i)) })
	}
	if *storage != "" {
		eventually("the upgrade completes", member, func() error { return checkStorageVersion(client, member) })
	}
}

// checkStorageVersion tells whether an upgrade is complete. A member converts its storage once all run the new release.
func checkStorageVersion(client *clientv3.Client, member string) error {
	ctx, cancel := context.WithTimeout(context.Background(), *timeout)
	defer cancel()
	status, err := client.Status(ctx, member)
	if err != nil {
		return err
	}
	if status.StorageVersion != *storage {
		return fmt.Errorf("etcd %s has the storage version %q, want %q", status.Version, status.StorageVersion, *storage)
	}
	return nil
}

// eventually retries until an attempt succeeds. It reports a violation if the time for recovery passes first.
func eventually(property, member string, attempt func() error) {
	deadline := time.Now().Add(*recovery)
	for err := attempt(); err != nil; err = attempt() {
		if time.Now().After(deadline) {
			violation(property, "%s: %v", member, err)
		}
		time.Sleep(min(*timeout, time.Second))
	}
}
