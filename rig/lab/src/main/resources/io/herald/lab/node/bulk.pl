#!/usr/bin/perl
# One end of TCP streams that carry as much as they can, half of them in each direction:
# bulk.pl listen|connect ADDRESS PORT
use strict;
use warnings;
use IO::Select;
use IO::Socket::IP;
use Socket qw(IPPROTO_TCP TCP_CONGESTION);

my ($role, $address, $port) = @ARGV;
my $streams = 16;
my $listener = $role eq 'listen'
    && (IO::Socket::IP->new(LocalHost => $address, LocalPort => $port, Listen => $streams,
        ReuseAddr => 1, Timeout => 30) or die "cannot listen on $address port $port: $@\n");

sub stream {
    return $listener->accept // die "nobody connects: $!\n" if $listener;
    for (1 .. 100) {
        my $socket = IO::Socket::IP->new(PeerHost => $address, PeerPort => $port, Timeout => 5);
        return $socket if $socket;
        select undef, undef, undef, 0.1;
    }
    die "cannot connect to $address port $port: $@\n";
}

my ($reading, $writing) = (IO::Select->new, IO::Select->new);
for my $number (1 .. $streams) {
    my $socket = stream();
    $socket->blocking(0);
    # Reno fills a queue until it overflows. The machine's default may be one that avoids that.
    setsockopt $socket, IPPROTO_TCP, TCP_CONGESTION, 'reno';
    (($number % 2 xor $listener) ? $reading : $writing)->add($socket);
}

my $block = 'x' x 65536;
while (my ($readable, $writable) = IO::Select->select($reading, $writing, undef)) {
    sysread $_, my $ignored, length $block or exit for @$readable;
    syswrite $_, $block for @$writable;
}
