package lists_test

import (
	"testing"

	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/storage/lists/liststest"
)

func TestInMemory(t *testing.T) { liststest.Run(t, lists.InMemory()) }
