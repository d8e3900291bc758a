package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/guest"
)

func TestAccessesOfARace(t *testing.T) {
	later := "data race\nRead at 0x00c000100f10 by main goroutine:\n" +
		"  runtime.mapaccess1()\n      /go/src/runtime/map.go:7 +0x0\n" +
		"  shop.(*Cart).Size()\n      /my shop/cart.go:12 +0x49\n" +
		"  shop.TestCart()\n      /my shop/cart_test.go:30 +0x84\n\n"
	earlier := "Previous atomic write at 0x00c000100f10 by goroutine 10:\n"
	want := []access{
		{"atomic write", "goroutine 10", guest.Frame{Function: "shop.add", File: "/my shop/cart.go", Line: 5}},
		{"read", "main goroutine", guest.Frame{Function: "shop.(*Cart).Size", File: "/my shop/cart.go", Line: 12}},
	}
	require.Equal(t, want, accessesOf(later+earlier+"  shop.add()\n      /my shop/cart.go:5 +0x1", "/my shop", "/go"))
	require.Equal(t, want, accessesOf(later+earlier+"  shop.add()\n      /my shop/cart.go:5 +0x1", "/another module", "/go"))
	require.Nil(t, accessesOf(later+earlier+"  [failed to restore the stack]", "/my shop", "/go"))
	require.Nil(t, accessesOf("cart_test.go:9: got 1, want 2", "/my shop", "/go"))
}
