package main

import (
	"context"
	"fmt"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs/policy"
)

// policyCheck is gateway policy check. It prints a policy file's warnings and a summary of its content.
func (p process) policyCheck(_ context.Context, args []string) error {
	flags := p.flags("policy check")
	strict := strictFlag(flags)
	path, err := cli.ParseArgument(flags, args, "path of the policy file")
	if err != nil {
		return err
	}

	read, err := p.readPolicy(path)
	if err != nil {
		return err
	}

	settings, err := p.forwardingSettings(read)
	if err != nil {
		return err
	}

	mismatches := p.mismatches(settings)
	p.warn(mismatches)
	if err := summarize(p.stdout, settings); err != nil {
		return err
	}
	return checkStrict(*strict, append(read.Warnings(), mismatches...))
}

func (p process) readPolicy(path string) (*policy.Policy, error) {
	read, err := policy.Read(path)
	if err != nil {
		return nil, fmt.Errorf("invalid policy:\n%w", err)
	}
	p.warn(read.Warnings())
	return read, nil
}
