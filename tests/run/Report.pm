# What prove prints: a line for each part, the reasons for skips, the surroundings of failures, and the totals last.
# With --verbose it prints all output as it comes.
package Report;
use strict;
use warnings;
use parent 'TAP::Formatter::Base';

# At most this many lines are shown between two points, and for one part. The part's log has all lines.
my ($CONTEXT, $MOST) = (150, 300);

our $logs = 'build/logs';

sub prepare {
	STDOUT->autoflush(1);
	$_[0]{since} = time;
}

sub open_test {
	my ($self, $name, $parser) = @_;
	return bless { name => $name, parser => $parser, verbose => $self->verbose, since => time, lines => [] }, 'Report::Part';
}

# Counts the passed, failed and skipped points. A part that is skipped as a whole, or whose stream is broken, counts as
# one.
sub counts {
	my ($parser) = @_;
	my ($failed, $skipped) = (scalar $parser->failed, scalar $parser->skipped);
	return ($parser->passed - $skipped, $failed || ($parser->has_problems ? 1 : 0), $parser->skip_all ? 1 : $skipped);
}

sub summary {
	my ($self, $all) = @_;
	my @totals = (0, 0, 0);
	my @failed;
	for my $name ($all->descriptions) {
		my @counts = counts($all->parsers($name));
		$totals[$_] += $counts[$_] for 0 .. 2;
		push @failed, $name if $counts[1];
	}
	print "\nFailed, with their logs in $logs/: ", join(', ', @failed), "\n" if @failed;
	printf "\n%d s in all\n%d passed, %d failed, %d skipped\n", time - $self->{since}, @totals;
}

package Report::Part;

sub result {
	my ($self, $result) = @_;
	my $line = $result->raw;
	if ($self->{verbose}) {
		print "$line\n";
	} elsif ($result->is_test && $result->is_ok) {
		$self->show_context if $self->{after_failure};
		@$self{qw(lines after_failure)} = ([], 0);
		$self->{skips}{ $result->explanation }++ if $result->has_skip;
	} elsif ($result->is_test) {
		$self->show_context;
		push @{ $self->{shown} }, $line;
		$self->{after_failure} = 1;
	} elsif ($result->is_comment) {
		push @{ $self->{lines} }, $line;
	}
}

sub show_context {
	my ($self) = @_;
	my @lines = splice @{ $self->{lines} };
	splice @lines, $CONTEXT / 2, @lines - $CONTEXT, '# [...]' if @lines > $CONTEXT;
	push @{ $self->{shown} }, @lines;
}

sub close_test {
	my ($self) = @_;
	my $parser = $self->{parser};
	my ($passed, $failed) = Report::counts($parser);
	return printf "skip  %-34s %s\n", $self->{name}, $parser->skip_all if $parser->skip_all;
	$self->show_context if $self->{after_failure};
	printf "%-4s  %-34s %5d passed %5d s\n", $failed ? 'FAIL' : 'ok', $self->{name}, $passed, time - $self->{since};
	my @shown = @{ $self->{shown} // [] };
	splice @shown, $MOST, @shown, '# [...]' if @shown > $MOST;
	print "      $_\n" for @shown, $parser->parse_errors;
	print "      $self->{skips}{$_} skipped: $_\n" for sort keys %{ $self->{skips} };
}

1;
