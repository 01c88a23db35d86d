package usage_test

import (
	"testing"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
)

func TestInMemory(t *testing.T) { usagetest.Run(t, usage.InMemory()) }
