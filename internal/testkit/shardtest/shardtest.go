// Package shardtest simulates a managed Redis proxy, which puts several shards behind one address.
package shardtest

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

// Proxy routes each script to the shard that owns its keys, SCRIPT commands to all shards, and everything else to the
// first shard.
type Proxy struct {
	Shards          []string // addresses of the servers
	NoInfoInScripts bool     // makes INFO fail in scripts
}

// Start starts the proxy and returns its address. The proxy stops when the test ends.
func (p Proxy) Start(t testing.TB) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	t.Cleanup(func() {
		cancel()
		_ = listener.Close()
		testkit.Wait(t, running.Wait, "the proxy to close its connections")
	})

	running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { _ = p.serve(ctx, client) }) // errors only end this connection
		}
	})
	return listener.Addr().String()
}

// ShardOf returns the index of the shard that owns key, based on its hash tag.
func (p Proxy) ShardOf(key string) int {
	return int(crc32.ChecksumIEEE([]byte(tagOf(key)))) % len(p.Shards)
}

func tagOf(key string) string {
	tag, _, _ := strings.Cut(key, "}")
	return tag
}

func (p Proxy) serve(ctx context.Context, client net.Conn) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	closeAtEnd := func(c net.Conn) { context.AfterFunc(ctx, func() { _ = c.Close() }) }
	closeAtEnd(client)

	var shards []*bufio.ReadWriter
	for _, addr := range p.Shards {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
		if err != nil {
			return err
		}
		closeAtEnd(c)
		shards = append(shards, bufio.NewReadWriter(bufio.NewReader(c), bufio.NewWriter(c)))
	}

	for in := bufio.NewReader(client); ; {
		command, words, err := read(in)
		if err != nil {
			return err
		}
		reply, err := p.run(shards, command, words)
		if err == nil {
			_, err = client.Write(reply)
		}
		if err != nil {
			return err
		}

		if words[0] == "subscribe" { // from here on, the server pushes messages unprompted
			go func() { _, _ = io.Copy(client, shards[0]) }()
			_, err = io.Copy(flushWriter{shards[0].Writer}, in)
			return err
		}
	}
}

type flushWriter struct{ to *bufio.Writer }

func (f flushWriter) Write(data []byte) (int, error) {
	n, err := f.to.Write(data)
	return n, errors.Join(err, f.to.Flush())
}

func (p Proxy) run(shards []*bufio.ReadWriter, command []byte, words []string) (reply []byte, err error) {
	switch words[0] {
	case "hello": // refused, so that clients fall back to RESP2
		return []byte("-ERR unknown command 'hello'\r\n"), nil
	case "eval", "evalsha":
		count, _ := strconv.Atoi(words[2])
		keys := words[3 : 3+count]
		if len(shards) > 1 && slices.ContainsFunc(keys, func(key string) bool { return tagOf(key) != tagOf(keys[0]) }) {
			return []byte("-CROSSSLOT Keys in request don't hash to the same slot\r\n"), nil
		}
		shards = shards[p.ShardOf(words[3]):][:1]
	case "script":
	default:
		shards = shards[:1]
	}

	if p.NoInfoInScripts {
		command = bytes.ReplaceAll(command, []byte("pcall('INFO'"), []byte("pcall('NONE'"))
	}

	for _, shard := range shards {
		if _, err := (flushWriter{shard.Writer}).Write(command); err != nil {
			return nil, err
		}
		if reply, _, err = read(shard.Reader); err != nil {
			return nil, err
		}
	}
	return reply, nil
}

// read reads one RESP2 value and returns its raw bytes and the bulk strings it contains.
func read(in *bufio.Reader) (raw []byte, words []string, err error) {
	if raw, err = in.ReadBytes('\n'); err != nil {
		return nil, nil, err
	}

	size, _ := strconv.Atoi(string(bytes.TrimSpace(raw[1:])))
	switch {
	case raw[0] == '$' && size >= 0:
		text := make([]byte, size+len("\r\n"))
		_, err := io.ReadFull(in, text)
		return append(raw, text...), []string{string(text[:size])}, err
	case raw[0] == '*':
		for range size {
			element, more, err := read(in)
			if err != nil {
				return nil, nil, fmt.Errorf("in a list: %w", err)
			}
			raw = append(raw, element...)
			words = append(words, more...)
		}
	}
	return raw, words, nil
}
