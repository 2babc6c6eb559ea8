// The entry of the worker for seeds of recipes.
import { factoryOf, RecipeSimulation } from '@meerkat/simulator/browser';
import { serve } from './serve.ts';

serve(({ seed, recipe = '' }) => new RecipeSimulation(seed, factoryOf(recipe)));
