package usage_test

import (
	"testing"

	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/records/usage/usagetest"
)

func TestInMemory(t *testing.T) { usagetest.Run(t, usage.InMemory()) }
