# What prove prints: a line for each part, the reasons for skips, the surroundings of failures, the slowest parts, and the totals last.
# With --verbose it prints all output as it comes.
package Report;
use strict;
use warnings;
use parent 'TAP::Formatter::Base';
use List::Util qw(min sum0);

# At most this many lines are shown between two points, and for one part. The part's log has all lines.
my ($CONTEXT, $MOST) = (150, 300);

my $SLOWEST = 10;

our $logs = 'build/logs';

sub prepare {
	STDOUT->autoflush(1);
	@{ $_[0] }{qw(since parts)} = (time, []);
}

sub open_test {
	my ($self, $name, $parser) = @_;
	push @{ $self->{parts} }, bless { name => $name, parser => $parser, verbose => $self->verbose, since => time, lines => [] }, 'Report::Part';
	return $self->{parts}[-1];
}

# Writes the times of all parts to a file, in the order of their starts, and prints those of the slowest ones.
sub report_times {
	my ($self) = @_;
	my @parts = grep { defined $_->{cpu} } @{ $self->{parts} };
	return if @parts < 2 || $self->verbose;
	my $table = sub {
		return sprintf("%-40s %7s %7s %7s\n", qw(part start took CPU)),
			map { sprintf "%-40s %5d s %5d s %5.0f s\n", $_->{name}, $_->{since} - $self->{since}, $_->{took}, $_->{cpu} } @_;
	};
	open(my $file, '>', "$logs/times") or die "$logs/times: $!\n";
	print {$file} $table->(@parts);
	my @slowest = (sort { $b->{took} <=> $a->{took} } @parts)[0 .. min($SLOWEST, scalar @parts) - 1];
	printf "\nThe parts have used %.0f s of CPU time. These were the slowest; %s/times has all:\n", sum0(map { $_->{cpu} } @parts), $logs;
	print $table->(@slowest);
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
	$self->report_times;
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
	} elsif ($line =~ /^# began at \S+, took (\d+) s, used ([\d.]+) s of CPU time$/) {
		@$self{qw(took cpu)} = ($1, $2);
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
