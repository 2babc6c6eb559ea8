// The entry of the worker for seeds of ensembles. The fault lab uses another build of it.
import { chosenSettings, EnsembleSimulation } from '@meerkat/simulator/browser';
import { serve } from './serve.ts';

serve((options) => new EnsembleSimulation(options.seed, chosenSettings(options)));
