# With REPEAT=N: which points have failed in which rounds. A point is known by its part and its number, because its name may
# contain a time or a measured value.
package Tally;
use strict;
use warnings;

my $rounds = 0;
my (%names, %failed_in);

sub watch {
	my ($parser, $job) = @_;
	$parser->callback(test => sub { $names{ $job->[0] }{ $_[0]->number } //= $_[0]->description =~ s/^- //r unless $_[0]->is_ok });
}

# Records a round that has ended. A part whose stream is broken has no failed point, and is counted under the number 0.
sub add {
	my ($all) = @_;
	$rounds++;
	for my $part ($all->descriptions) {
		my ($parser) = $all->parsers($part);
		next unless $parser->has_problems;
		push @{ $failed_in{$part}{$_} }, $rounds for $parser->failed ? $parser->failed : 0;
	}
	open(my $load, '<', '/proc/loadavg') or return;
	printf "The load average of the last five minutes was %s.\n\n", (split ' ', <$load>)[1];
}

sub report {
	print %failed_in ? "Failures in $rounds rounds:\n" : "No point has failed in $rounds rounds.\n";
	for my $part (sort keys %failed_in) {
		for my $number (sort { $a <=> $b } keys %{ $failed_in{$part} }) {
			my @in = @{ $failed_in{$part}{$number} };
			printf "%d of %d  %s, point %d (round %s): %s\n", scalar @in, $rounds, $part, $number, join(', ', @in),
				$names{$part}{$number} // 'it has ended without a result';
		}
	}
}

1;
