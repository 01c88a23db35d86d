package postgres

import (
	"errors"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestDialedConn_ReadEndsAtTheEarlierLimit(t *testing.T) {
	const timeout = time.Minute
	for name, tc := range map[string]struct {
		deadlines []time.Duration // set in this order before the read; 0 clears the deadline
		want      time.Duration
	}{
		"canceled before the read": {[]time.Duration{-time.Second}, 0},
		"earlier deadline":         {[]time.Duration{time.Second}, time.Second},
		"later deadline":           {[]time.Duration{time.Hour}, timeout},
		"cleared deadline":         {[]time.Duration{-time.Second, 0}, timeout},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				silent, _ := net.Pipe()
				conn, began := &dialedConn{Conn: silent, timeout: timeout}, time.Now()
				for _, after := range tc.deadlines {
					var deadline time.Time
					if after != 0 {
						deadline = began.Add(after)
					}
					if err := conn.SetDeadline(deadline); err != nil {
						t.Fatal(err)
					}
				}

				_, err := conn.Read(make([]byte, 1))
				if got := time.Since(began); got != tc.want || !errors.Is(err, os.ErrDeadlineExceeded) {
					t.Errorf("Read with timeout %v and deadlines %v: got %v after %v, want os.ErrDeadlineExceeded after %v", timeout, tc.deadlines, err, got, tc.want)
				}
			})
		})
	}
}
