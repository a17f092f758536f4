# Draws what plot.py wrote. Called by it, which sets: svg, data (a directory), footer, rows.
height = 163.0 + 58 * rows
set terminal svg size 1080, height font "Helvetica,15" background "#ffffff"
set output svg
set encoding utf8

# In the order of the lanes (tuned, ours).
array LANE = [0xd1590a, 0x0068b5]
array DARK = [0x7a3000, 0x00345c]
INK = "#333333"; PALE = "#dddddd"

set border 1 lc rgb "#aaaaaa"
set tics nomirror scale 0.5 textcolor rgb INK
set style fill solid 1 noborder
unset key
set lmargin at screen 0.245
set rmargin at screen 0.97

set label 1 "{/:Bold=18 Outage of the leader's page after a failure}" at screen 0.012, screen 1 - 26.0 / height tc rgb INK
set label 2 "dots: samples,  {/:Bold thick line and number:} median,  thin lines: shortest and longest" at screen 0.97, screen 1 - 50.0 / height right tc rgb "#777777" font ",12"
set label 3 footer at screen 0.97, screen 14.0 / height right tc rgb "#777777" font ",12" noenhanced
set label 4 "{/:Bold tuned manual setup}" at screen 0.012, screen 1 - 50.0 / height tc rgb "#d1590a" font ",13"
set label 5 "{/:Bold cmonha-ui}" at screen 0.16, screen 1 - 50.0 / height tc rgb "#0068b5" font ",13"
set tmargin at screen 1 - 62.0 / height
set bmargin at screen 84.0 / height
set logscale x
set xrange [9.5:400000]
set yrange [0.5:rows + 0.5]
set xtics ("10 ms" 10, "100 ms" 100, "1 s" 1000, "10 s" 10000, "100 s" 100000)
set xlabel "after the failure (each step is ten times as long)" tc rgb "#777777" font ",12"
set grid xtics lc rgb PALE lt 1
load data . "/names.gp"
set ytics scale 0 textcolor rgb INK
do for [row = 1:rows:2] { set object row rectangle from graph 0, first row - 0.5 to graph 1, first row + 0.5 behind fc rgb "#f4f4f4" fs noborder }
plot data . "/points.dat" using 1:2:(LANE[$3 + 1]) with points pt 7 ps 0.5 lc rgb variable, \
     data . "/marks.dat" using 2:($4 - 0.13):(0):(0.26):(DARK[$5 + 1]) with vectors nohead lw 1.5 lc rgb variable, \
     "" using 3:($4 - 0.13):(0):(0.26):(DARK[$5 + 1]) with vectors nohead lw 1.5 lc rgb variable, \
     "" using 1:($4 - 0.16):(0):(0.32):(DARK[$5 + 1]) with vectors nohead lw 4 lc rgb variable, \
     "" using 7:4:(sprintf("{/:Bold %s}", strcol(6))):(LANE[$5 + 1]) with labels left offset 1, 0 tc rgb variable
